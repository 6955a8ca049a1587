import type { Examination } from '../../reconcilers/doctor/examine.ts';
import { ailmentLines } from './ailment-lines.ts';
import type { Page } from './status-text.ts';

export function doctorText(name: string, { ailments, notes, acknowledged }: Examination, page: Page): string {
  const others = Object.entries({ Notes: notes, Acknowledged: acknowledged }).flatMap(([title, list]) =>
    list.length === 0 ? [] : ['', page.paint.dim(title), ...ailmentLines(list, page)],
  );
  const summary =
    others.length === 0
      ? `${name} is well: nothing was found that needs fixing.`
      : `${name} has findings, but none needs action.`;
  return `${[...(ailments.length === 0 ? [summary] : ailmentLines(ailments, page)), ...others].join('\n')}\n`;
}
