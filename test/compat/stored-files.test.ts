import { latestRecording } from './releases.ts';
import { testStoredFiles } from './stored/stored-files.ts';

testStoredFiles(latestRecording);
