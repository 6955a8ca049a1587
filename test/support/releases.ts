/** The commit of 0.8.0. The tests of upgrades start from it. */
export const latestRelease = 'e35e6f30';

/** 0.3.0. Its Redis chart has the fewest values, which `helm upgrade --reuse-values` keeps in force. */
export const firstRedisChart = '11bb65b6';
