import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** Both semi-spaces together. */
const wantedBytes = 16 * 1_048_576;
const checkMs = 20;

/**
 * Lets V8's young generation grow until the returned function is called. main.ts keeps it so small that every batch of keys
 * outlives it, which doubles the CPU time. Its maximum cannot be set after start-up, so growth is switched off at that size.
 */
export function growYoungGeneration(): () => void {
  let factor = 1;
  const setFactor = (wanted: number): void => {
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  };
  const timer = setInterval(() => {
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
    setFactor(young !== undefined && young.space_size < wantedBytes ? 2 : 1);
  }, checkMs);
  return () => {
    clearInterval(timer);
    setFactor(1);
  };
}
