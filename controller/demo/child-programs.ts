import { entryPoint } from '../ports/shipped-files.ts';

export const botProgram: string = entryPoint('bot');
export const writerProgram: string = entryPoint('writer-process');
