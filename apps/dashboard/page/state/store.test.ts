import { h, options, render } from 'preact';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createStore, useStore, type Store } from './store.ts';

/** Preact runs effects after the next frame. Here, a test decides when that is. */
let runEffects: () => void;
beforeEach(() => {
  vi.stubGlobal('document', {});
  options.requestAnimationFrame = (callback) => (runEffects = callback);
});
afterEach(() => {
  vi.unstubAllGlobals();
  delete options.requestAnimationFrame;
});

/** Preact renders changed views in a microtask. */
const rendered = () => new Promise((resolve) => setImmediate(resolve));

/** Renders a view without elements, which needs no DOM. Returns the values with which it is rendered. */
function renderView(store: Store<string>): string[] {
  const values: string[] = [];
  function View() {
    values.push(useStore(store));
    return null;
  }
  render(h(View, null), {} as HTMLElement);
  return values;
}

test('a view is rendered again if the value changes before the view has subscribed', async () => {
  const store = createStore('loading');
  const values = renderView(store);
  store.set('loaded');
  runEffects();
  await rendered();
  expect(values).toEqual(['loading', 'loaded']);
});

test('a view is rendered again only for changes', async () => {
  const store = createStore('a');
  const values = renderView(store);
  runEffects();
  store.set('a');
  await rendered();
  store.set('b');
  await rendered();
  expect(values).toEqual(['a', 'b']);
});
