import { keepHeapSmall } from '../../../controller/commands/daemon/small-heap.ts';

// Preloaded, so that the flags are set before the controller's modules load, as in controller/main.ts.
keepHeapSmall();
