// Small charts of the last hour, from the samples that each member takes every ten seconds.

import {attribute, byId, clock, el, svg, text} from './dom.js';
import {duration, rate, size} from './format.js';

const STEP_MILLIS = 10_000;
/** A member's sample counts for this long. After that, the member was not running. */
const SAMPLE_MILLIS = 15_000;
/** The charts of a new cluster cover the shortest of these periods that holds all samples. */
const PERIODS_MILLIS = [2, 5, 15, 30, 60].map(minutes => minutes * 60_000);
const HEIGHT = 100;

const sum = (samples, value) => samples.reduce((total, sample) => total + value(sample), 0);
const highest = (samples, value) => Math.max(0, ...samples.map(value));

/** `value` combines the members' samples of one moment; null leaves a gap. */
const CHARTS = [
    {id: 'writes', title: 'Writes', value: all => sum(all, s => s.writesPerSecond), format: value => `${rate(value)}/s`},
    {id: 'reads', title: 'Reads', value: all => sum(all, s => s.readsPerSecond), format: value => `${rate(value)}/s`},
    {id: 'latency', title: 'Mean write latency', value: meanWriteMillis, format: value => `${rate(value)} ms`},
    {id: 'size', title: 'Store size', value: all => highest(all, s => s.storeBytes), format: size, limit: all => highest(all, s => s.quotaBytes)},
];

function meanWriteMillis(samples) {
    const writes = sum(samples, s => s.writesPerSecond);
    return writes === 0 ? null : sum(samples, s => s.writesPerSecond * s.writeMillis) / writes;
}

class Chart {
    #kind;
    #points = [];
    #limit = 0;
    /** A value and its limit that are newer than the samples; null if there are none. */
    #current = null;
    #value = el('p', {class: 'value'}, '–');
    #note = el('p', {class: 'hint'}, 'no samples yet');
    #top = el('p', {class: 'top'});
    #start = el('span');
    #area = svg('path', {class: 'area'});
    #line = svg('path', {class: 'line'});
    #cursor = svg('path', {class: 'cursor'});
    #plot = svg('svg', {preserveAspectRatio: 'none', role: 'img'}, this.#area, this.#line, this.#cursor);
    #figure;

    constructor(kind) {
        this.#kind = kind;
        this.#figure = el('li', {id: `chart-${kind.id}`}, el('h3', {}, kind.title), this.#value, this.#note, this.#top, this.#plot,
            el('p', {class: 'ends'}, this.#start, el('span', {}, 'now')));
        byId('charts').append(this.#figure);
        this.#plot.addEventListener('pointermove', ({clientX}) => {
            const {left, width} = this.#plot.getBoundingClientRect();
            this.#point(Math.round((clientX - left) / width * (this.#points.length - 1)));
        });
        this.#plot.addEventListener('pointerleave', () => this.#point(null));
    }

    /** @param moments each with a time and the members' samples, oldest first */
    draw(moments) {
        const {title, value, format, limit} = this.#kind;
        this.#points = moments.map(({at, samples}) => ({at, value: samples.length === 0 ? null : value(samples)}));
        this.#limit = limit?.(moments.at(-1).samples) ?? 0;
        const peak = highest(this.#points, point => point.value ?? 0);
        const top = Math.max(peak, this.#limit) || 1;
        const runs = this.#points.map((point, x) => point.value === null ? '|' : `${x},${(HEIGHT * (1 - point.value / top)).toFixed(1)}`)
            .join(' ').split('|').map(run => run.trim()).filter(run => run !== '');
        attribute(this.#plot, 'viewBox', `0 0 ${moments.length - 1} ${HEIGHT}`);
        // 'h0' makes a single point visible.
        attribute(this.#line, 'd', runs.map(run => `M${run}h0`).join(''));
        attribute(this.#area, 'd', runs.map(run => `M${run}V${HEIGHT}H${parseInt(run, 10)}Z`).join(''));
        text(this.#top, this.#limit >= top ? `quota ${format(top)}` : `peak ${format(peak)}`);
        text(this.#start, `${duration(moments.at(-1).at - moments[0].at)} ago`);
        attribute(this.#plot, 'aria-label', `${title} since ${this.#start.textContent}, peak ${format(peak)}`);
        attribute(this.#figure, 'class', this.#limit > 0 && this.#points.at(-1).value > 0.8 * this.#limit ? 'nearly-full' : null);
        this.#point(null);
    }

    showCurrent(current) {
        this.#current = current;
        this.#point(null);
    }

    /** Shows the value at a position, or the newest one. */
    #point(x) {
        const point = x === null ? this.#current ?? this.#points.at(-1) : this.#points.at(x);
        if (point) {
            const limit = point.limit ?? this.#limit;
            const share = limit > 0 ? `${rate(100 * point.value / limit)} % of the quota` : 'in the last 10 s';
            text(this.#value, point.value === null ? '–' : this.#kind.format(point.value));
            text(this.#note, x === null ? share : `at ${clock(new Date(point.at)).slice(0, 8)}`);
            attribute(this.#cursor, 'd', x === null ? null : `M${x},0V${HEIGHT}`);
        }
    }
}

export class Charts {
    #charts = CHARTS.map(kind => new Chart(kind));

    /** @param store the current size and quota; undefined if they are not known */
    showStore(store) {
        this.#charts[CHARTS.findIndex(kind => kind.id === 'size')].showCurrent(store ? {value: store.bytes, limit: store.quotaBytes} : null);
    }

    /** @param samplesByMember a list of samples for each member, oldest first */
    draw(samplesByMember) {
        const lists = samplesByMember.map(samples => samples.filter(sample => sample.activity)).filter(samples => samples.length > 0);
        if (lists.length === 0) {
            return;
        }
        const end = highest(lists, samples => samples.at(-1).atMillis);
        const covered = highest(lists, samples => end - samples[0].atMillis);
        const period = PERIODS_MILLIS.find(millis => millis >= covered) ?? PERIODS_MILLIS.at(-1);
        const moments = [];
        for (let at = end - period; at <= end; at += STEP_MILLIS) {
            const samples = lists.map(list => list.findLast(sample => sample.atMillis <= at)).filter(sample => sample?.atMillis > at - SAMPLE_MILLIS);
            moments.push({at, samples: samples.map(sample => sample.activity)});
        }
        this.#charts.forEach(chart => chart.draw(moments));
    }
}
