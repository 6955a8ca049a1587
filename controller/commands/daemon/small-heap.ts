import { setFlagsFromString } from 'node:v8';

/** Limits V8's heap growth, since the controller runs for months. Call it before loading anything else. */
export function keepHeapSmall(): void {
  // A small young generation saves 18 MB. This cannot be a command-line flag: there, V8 raises a factor of 1 to 2.
  setFlagsFromString('--semi-space-growth-factor=1');
  // Limiting the old generation to 1.4 times its live data saves 300 MB with a thousand groups.
  setFlagsFromString('--heap-growing-percent=40');
}

/**
 * Lets the young generation grow again, up to the --max-semi-space-size of the launcher and the image. With hundreds of
 * groups, the objects of a pass outlive a small one, and each burst of work then causes full collections.
 */
export function allowForManyGroups(): void {
  setFlagsFromString('--semi-space-growth-factor=2');
  // From the burst at the start, V8 would conclude that commands live long, and keep every reply until a full
  // collection.
  setFlagsFromString('--no-allocation-site-pretenuring');
}
