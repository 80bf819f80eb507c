// The table of the heaviest clients of all members.

import {call, Poller} from './api.js';
import {fromApi, shown, visible} from './bytes.js';
import {attribute, byId, el, replaceKeepingFocus, text} from './dom.js';
import {capitalized, count, duration, rate, size} from './format.js';
import {describePrefix} from './kubernetes.js';
import {folderLink, keyLink} from './tabs.js';

const REFRESH_MILLIS = 5000;
const ROWS_MAX = 20;
const WINDOWS = ['minute', 'hour'];
/** As in Load.java. */
const BYTES_PER_REQUEST = 4096;
const BYTES_PER_SCANNED_KEY = 16;

function weight({requests, writtenBytes, readBytes, scannedKeys = 0}) {
    return requests * BYTES_PER_REQUEST + writtenBytes + readBytes + scannedKeys * BYTES_PER_SCANNED_KEY;
}

export class Clients {
    #window = WINDOWS[0];

    constructor() {
        const poller = new Poller(byId('clients'), REFRESH_MILLIS, () => this.#refresh());
        for (const chosen of WINDOWS) {
            byId(`last-${chosen}`).addEventListener('click', () => {
                this.#window = chosen;
                WINDOWS.forEach(name => attribute(byId(`last-${name}`), 'aria-pressed', String(name === chosen)));
                poller.now();
            });
        }
    }

    async #refresh() {
        const {body, problem} = await call(`/v1/clients?window=${this.#window}`);
        if (!body) {
            text(byId('clients-hint'), `${capitalized(problem.detail)}.`);
            return;
        }
        const {clients, total, coveredMillis, missing, partial, hotKeys: [hot]} = body;
        const perSecond = amount => 1000 * amount / Math.max(1, coveredMillis);
        const period = `in the last ${duration(coveredMillis)}`;
        replaceKeepingFocus(byId('clients-hint'), [
            total.requests === 0 ? `No requests ${period}.` : `${rate(perSecond(total.requests))} requests/s ${period}.`,
            clients.length > ROWS_MAX ? ` The table has the ${ROWS_MAX} heaviest clients; 'raftctl clients' lists more.` : '',
            partial ? ' Only prefixes and keys that you may read are named.' : '',
            missing.length > 0 ? ` Without the requests to ${missing.length === 1 ? 'member' : 'members'} ${missing.join(', ')}.` : '',
            ...hot ? [` Most failed compares (${count(hot.failedCompares)}): `, el('a', {href: keyLink(fromApi(hot.key))}, shown(fromApi(hot.key), 80))] : []]);
        byId('client-table').hidden = clients.length === 0;
        replaceKeepingFocus(byId('client-rows'), clients.slice(0, ROWS_MAX).map(client => row(client, total, perSecond)));
    }
}

function row({client, load, openWatches, prefix, watchedPrefix, lastError}, total, perSecond) {
    const share = weight(load) / Math.max(1, weight(total));
    const cell = (amount, words, kind = null) => el('td', {class: kind}, amount === 0 ? '–' : words);
    return el('tr', {},
        el('th', {scope: 'row'}, visible(client.name), el('small', {title: visible(client.agent)}, visible(client.agent))),
        el('td', {class: 'share'}, el('progress', {value: share, 'aria-hidden': 'true'}), el('span', {}, `${Math.round(100 * share)} %`)),
        cell(load.requests, rate(perSecond(load.requests))),
        cell(load.writtenBytes, size(perSecond(load.writtenBytes)), 'minor'),
        cell(load.readBytes, size(perSecond(load.readBytes)), 'minor'),
        cell(load.requests, `${rate(load.micros / load.requests / 1000)} ms`, 'minor'),
        cell(openWatches, count(openWatches), 'minor'),
        el('td', {class: load.errors > 0 ? 'errors' : null}, load.errors > 0 ? count(load.errors) : '–',
            load.errors > 0 && lastError ? el('small', {}, visible(lastError)) : null),
        prefixCell(prefix ?? watchedPrefix ?? null));
}

function prefixCell(prefix) {
    if (prefix === null) {
        return el('td', {class: 'words'}, '–');
    }
    const bytes = fromApi(prefix);
    return el('td', {class: 'words'}, el('a', {href: folderLink(bytes)}, shown(bytes, 80) || 'all keys'), el('small', {}, describePrefix(bytes)));
}
