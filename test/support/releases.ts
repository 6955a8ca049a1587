/** The commits of the releases that have a Debian package, newest first. The tests of upgrades start from these. */
export const packagedReleases = [
  'e35e6f30',
  '87a81891',
  'be35dbaa',
  '559c4dad',
  '37c08ba1',
  '11bb65b6',
  '57238ae3',
  '4fc10a3b',
] as const;

export const [latestRelease] = packagedReleases;

/** 0.3.0. Its Redis chart has the fewest values, which `helm upgrade --reuse-values` keeps in force. */
export const firstRedisChart = '11bb65b6';
