import type { Page } from 'playwright-core';

/**
 * Returns the texts of a page that are hard to read: with a contrast to their background below 4.5, or 3 for large
 * text, which are the limits of WCAG 2.2 (AA).
 */
export function findLowContrast(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(`(() => {
    // Colours between two states last only a moment.
    for (const animation of document.getAnimations()) if (animation instanceof CSSTransition) animation.finish();
    const context = new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true });
    // Draws one colour over another one, because a canvas understands all notations of colours.
    const over = (top, bottom) => {
      for (const color of [bottom, top]) {
        context.fillStyle = color;
        context.fillRect(0, 0, 1, 1);
      }
      const [red, green, blue] = context.getImageData(0, 0, 1, 1).data;
      return 'rgb(' + [red, green, blue].join(' ') + ')';
    };
    const backgroundOf = (element) =>
      element === null ? 'white' : over(getComputedStyle(element).backgroundColor, backgroundOf(element.parentElement));
    const luminance = (color) => {
      const [red, green, blue] = color.match(/\\d+/g).map((value) => {
        const part = value / 255;
        return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
      });
      return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
    };
    const found = new Set();
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const element = texts.currentNode.parentElement;
      const text = texts.currentNode.data.trim();
      if (text === '' || !element.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
      // Controls that cannot be used are exempt.
      if (element.closest(':disabled, [aria-disabled=true], [aria-hidden=true], svg') !== null) continue;
      const style = getComputedStyle(element);
      const background = backgroundOf(element);
      const [dark, light] = [over(style.color, background), background].map(luminance).sort((a, b) => a - b);
      const size = parseFloat(style.fontSize);
      const isLarge = size >= 24 || (size >= 18.66 && Number(style.fontWeight) >= 700);
      const contrast = (light + 0.05) / (dark + 0.05);
      if (contrast < (isLarge ? 3 : 4.5)) found.add(text.slice(0, 40) + ': ' + contrast.toFixed(2));
    }
    return [...found];
  })()`);
}
