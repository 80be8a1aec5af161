import { createStore } from '@wherry/dashboard/page/state/store.ts';

/** Whether the terminal is below the dashboard: in a narrow window, and where a lesson needs the width for its picture. */
export const isTerminalBelow = createStore(false);

const narrow = matchMedia('(max-width: 60rem)');
const high = matchMedia('(min-height: 42rem)');
let showsLessons = false;

for (const query of [narrow, high]) query.addEventListener('change', arrange);
arrange();

export function onView(path: string): void {
  showsLessons = path === '/lessons';
  arrange();
}

function arrange(): void {
  isTerminalBelow.set(narrow.matches || (showsLessons && high.matches));
}
