import { repository } from '../docs/reference/extract/source-tree.ts';
import { declaredSurface } from './declared-surface.ts';
import { growSurfaceList, unreleased } from './surface-list.ts';

await growSurfaceList(await declaredSurface(repository), unreleased);
