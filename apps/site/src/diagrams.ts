import { parseMermaid, renderMermaidSVG } from 'beautiful-mermaid';
import type { MarkdownRenderer } from 'vitepress';

const knownArrows = ['-->', '<-->', '---', '-.->', '<-.->', '-.-', '==>', '<==>', '==='];

/** Draws the flowcharts in `mermaid` blocks as SVG during the build. The theme's diagram.css colours them. */
export function drawDiagrams({ renderer: { rules } }: MarkdownRenderer): void {
  const renderCode = rules.fence!;
  rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index]!;
    return info.trim() === 'mermaid' ? draw(content) : renderCode(tokens, index, ...rest);
  };
}

function draw(source: string): string {
  checkArrows(source);
  checkLabels(source);
  const svg = renderMermaidSVG(source, { transparent: true, padding: 2, nodeSpacing: 16, layerSpacing: 36 })
    // The library's style sheet loads a font from another site.
    .replace(/<style>.*?<\/style>/s, '')
    // The head at the start of an arrow is already drawn backwards.
    .replaceAll('auto-start-reverse', 'auto');
  const width = / width="([\d.]+)"/.exec(svg)?.[1];
  return `<figure class="diagram" style="--width: ${width}px" v-pre>${svg}</figure>\n`;
}

/** The library silently drops arrows that it does not know, and reads `a-->b` as one box. */
function checkArrows(source: string): void {
  const withoutLabels = source.replaceAll(/".*?"|\|.*?\||\[.*?\]|%%.*/g, '');
  const arrows = withoutLabels.split(/\s+/).filter((word) => /--|==|~~|-\./.test(word));
  const unknown = arrows.find((arrow) => !knownArrows.includes(arrow));
  if (unknown) throw new Error(`a diagram has "${unknown}". Use one of ${knownArrows.join(' ')} between spaces`);
}

/** The library ignores the label of a box that an earlier line has named. */
function checkLabels(source: string): void {
  const { nodes } = parseMermaid(source);
  for (const [, name = '', label] of source.matchAll(/(\w+)[[({]+"?([^"\])}]+)/g)) {
    if (label !== name && nodes.get(name)?.label === name)
      throw new Error(`a diagram uses "${name}" before the line with its label`);
  }
}
