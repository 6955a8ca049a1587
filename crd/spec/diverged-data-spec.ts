import { z } from 'zod';
import { port } from '../field-formats.ts';

export const divergedDataSpec = z.strictObject({
  policy: z
    .enum(['Preserve', 'Discard'])
    .optional()
    .describe(
      'Preserve: take a snapshot first. Discard: overwrite it and report that, for caches. Absent: Preserve.',
    ),
  sidecarPort: port
    .optional()
    .describe(
      "Port of the sidecar that keeps snapshots on each pod's own volume (docs/statefulset.md). A controller with group files uses its state directory instead.",
    )
    .meta({ example: 6380 }),
});
