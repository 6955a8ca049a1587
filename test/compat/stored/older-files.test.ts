import { latestRecording, releases } from '../releases.ts';
import { testStoredFiles } from './stored-files.ts';

for (const release of releases) if (release !== latestRecording) testStoredFiles(release);
