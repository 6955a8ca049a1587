import { folderStage } from '../adapters/stores/file/file-stage.ts';
import { storeSuite } from './store.suite.ts';

storeSuite('file store', folderStage);
