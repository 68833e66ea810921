/**
 * The usage of an app in a month: its totals, a chart of one figure, and a table of all.
 */

import { fill, h, svg } from '../../view/dom.js';
import { bytes, locale, number, t } from '../language.js';
import { valueTicks } from '../model/chart.js';
import { daysSoFar, FIGURES, recentMonths } from '../model/usage.js';
import { button, choice } from '../parts/form.js';
import { card, facts, heading, hint, table } from '../parts/layout.js';
import { unreachableNote } from '../parts/people.js';
import { downloadCsv } from '../parts/transfer.js';
import { svgText } from './map.js';

/** @typedef {import('../types.js').UsageDay} UsageDay */
/** @typedef {keyof import('../types.js').Figures} Figure */

export const USAGE_ICON = ['M4 20h16', 'M7 16v-5M12 16V5M17 16V9'];
/** The axis names every seventh day. */
const LABEL_STEP = 7;
/** The share of a day's width that its bar fills. */
const BAR_WIDTH = 0.7;

/** @param {Figure} figure @param {number} value */
const format = (figure, value) => (figure === 'fileBytes' ? bytes(value) : number(value));
/** @param {string} text a month or a day @param {Intl.DateTimeFormatOptions} style */
const date = (text, style) => new Date(text).toLocaleDateString(locale(), { ...style, timeZone: 'UTC' });
/** @param {string} day */
const dayName = (day) => date(day, { month: 'short', day: 'numeric' });
/** @param {Event} event */
const chosen = (event) => /** @type {HTMLSelectElement} */ (event.target).value;

/** @param {import('../types.js').View} view */
export async function usageView(view) {
  const months = recentMonths(Date.now());
  const month = view.params.month ?? months[0];
  const { days, total, unreachable } = await view.call('usage.get', { month });
  const shown = daysSoFar(days, Date.now());

  const options = [...new Set([...months, month])].map((one) => [one, date(one, { year: 'numeric', month: 'long' })]);
  const onchange = (/** @type {Event} */ event) => view.go('usage', { month: chosen(event) });
  const totals = facts(FIGURES.map((figure) => [t(`usage.${figure}`), format(figure, total[figure])]));
  const save = () => downloadCsv(`usage-${view.app}-${month}.csv`, csvRows(shown));

  return [
    heading(t('nav.usage'), button(t('usage.download'), save)),
    h(
      'div',
      { class: 'stack usage' },
      unreachableNote(unreachable),
      card('', choice(t('usage.month'), 'month', options, { value: month, onchange }), totals, hint(t('usage.hint'))),
      chartCard(days),
      card(t('usage.days'), dayTable(shown)),
    ),
  ];
}

/** @param {UsageDay[]} days */
const csvRows = (days) => [
  ['day', ...FIGURES],
  ...days.map((one) => [one.day, ...FIGURES.map((figure) => String(one[figure]))]),
];

/** The newest day is first. @param {UsageDay[]} days */
function dayTable(days) {
  const columns = [t('usage.day'), ...FIGURES.map((figure) => t(`usage.${figure}`))];
  const cells = (/** @type {UsageDay} */ one) => [
    h('time', { datetime: one.day }, dayName(one.day)),
    ...FIGURES.map((figure) => format(figure, one[figure])),
  ];
  // On a phone, large numbers make the table scroll, so the keyboard has to reach it.
  const region = { class: 'usage-days', role: 'region', tabindex: 0, 'aria-label': t('usage.days') };
  return h('div', region, table(columns, days.toReversed().map(cells)));
}

/** @param {UsageDay[]} days */
function chartCard(days) {
  const plot = h('div', {}, barChart(days, FIGURES[0]));
  const options = FIGURES.map((figure) => [figure, t(`usage.${figure}`)]);
  const onchange = (/** @type {Event} */ event) => fill(plot, barChart(days, /** @type {Figure} */ (chosen(event))));
  return card('', choice(t('usage.chart'), 'figure', options, { onchange }), plot);
}

/** Positions are percentages, so the chart fits any width. @param {UsageDay[]} days @param {Figure} figure */
function barChart(days, figure) {
  const peak = days.reduce((highest, one) => (one[figure] > highest[figure] ? one : highest));
  const ticks = valueTicks(peak[figure], figure === 'fileBytes' ? 1000 : 1);
  const x = (/** @type {number} */ index) => `${(index / days.length) * 100}%`;
  const share = (/** @type {number} */ value) => (value / ticks[ticks.length - 1]) * 100;
  const y = (/** @type {number} */ value) => `${100 - share(value)}%`;

  const grid = ticks.flatMap((value) => [
    svg('line', { x1: '0', x2: '100%', y1: y(value), y2: y(value) }),
    svgText('text', { x: '-6', y: y(value), dy: '4', 'text-anchor': 'end' }, format(figure, value)),
  ]);
  const labels = days.flatMap(({ day }, index) => {
    const place = { x: x(index + 0.5), y: '100%', dy: '17', 'text-anchor': 'middle' };
    return index % LABEL_STEP === 0 ? [svgText('text', place, dayName(day))] : [];
  });
  const bars = days.map((one, index) => {
    const value = one[figure];
    const box = { x: x(index + (1 - BAR_WIDTH) / 2), y: y(value), width: x(BAR_WIDTH), height: `${share(value)}%` };
    return svg('rect', box, svgText('title', {}, `${dayName(one.day)}: ${format(figure, value)}`));
  });

  const summary = { figure: t(`usage.${figure}`), value: format(figure, peak[figure]), day: dayName(peak.day) };
  const label = peak[figure] > 0 ? t('usage.chart.label', summary) : t('usage.chart.empty', summary);
  return svg('svg', { class: 'chart', role: 'img', 'aria-label': label }, ...grid, ...labels, ...bars);
}
