// The list of events.

import {byId, clock, el, insertByTime} from './dom.js';

const EVENTS_MAX = 200;

export class Events {
    #list = byId('event-list');

    add({kind, text: words, at}) {
        const row = el('li', {class: kind}, el('time', {datetime: at.toISOString()}, clock(at)), ` ${words}`);
        insertByTime(this.#list, row, at, EVENTS_MAX);
    }
}
