import { releases } from './releases.ts';
import { isRecent, testStoredFiles } from './stored/stored-files.ts';

for (const release of releases) if (isRecent(release)) testStoredFiles(release);
