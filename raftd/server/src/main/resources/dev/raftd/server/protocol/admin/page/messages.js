// Messages between the members, as moving dots and as a list.

import {byId, clock, el, insertByTime, svg, text} from './dom.js';
import {settings} from './settings.js';

const FLIGHT_MILLIS = 700;
const DOTS_MAX = 80;
const ROWS_MAX = 60;
/** Where a dot starts and ends: distance from the centre of the member, and from the line between the members. */
const RIM = 28;
const SIDE = 6;
/** Labels of the same kind would overlap if they were closer together. */
const LABEL_MILLIS = 300;

const KINDS = {
    MsgApp: 'append', MsgAppResp: 'append', MsgProp: 'append', MsgSnap: 'append',
    MsgVote: 'vote', MsgVoteResp: 'vote', MsgPreVote: 'vote', MsgPreVoteResp: 'vote', MsgTimeoutNow: 'vote', MsgTransferLeader: 'vote',
    MsgReadIndex: 'read', MsgReadIndexResp: 'read',
    MsgHeartbeat: 'heartbeat', MsgHeartbeatResp: 'heartbeat',
};

function kindOf({type}) {
    return KINDS[type] ?? 'other';
}

export class Messages {
    #model;
    #picture;
    #list = byId('message-list');
    #recent = [];
    #labelTimes = new Map();
    #omitted = 0;

    constructor(model, picture) {
        this.#model = model;
        this.#picture = picture;
    }

    add(frame) {
        this.#omitted += frame.messagesOmitted;
        const messages = this.#withoutDuplicates(frame);
        this.#count(messages);
        for (const message of messages) {
            if (kindOf(message) !== 'heartbeat') {
                this.#addRow(message, new Date(frame.time));
            }
            if (settings.isAnimated) {
                this.#animate(message);
            }
        }
        this.#drawRate();
    }

    /** Both the sender and the receiver report a message. The receiver's report counts only if the page is not connected to the sender. */
    #withoutDuplicates(frame) {
        return [...frame.sent, ...frame.received.filter(m => !this.#model.members.get(m.from)?.isLive)];
    }

    #count(messages) {
        const now = performance.now();
        this.#recent = this.#recent.filter(r => r.now > now - 1000);
        const heartbeats = messages.filter(m => kindOf(m) === 'heartbeat').reduce((sum, m) => sum + m.count, 0);
        this.#recent.push({now, all: messages.reduce((sum, m) => sum + m.count, 0), heartbeats});
    }

    #drawRate() {
        const sum = key => this.#recent.reduce((total, r) => total + r[key], 0);
        const omitted = this.#omitted > 0 ? ` ${this.#omitted} messages were not reported.` : '';
        text(byId('message-rate'), `${sum('all')} in the last second. The list omits heartbeats (${sum('heartbeats')}).${omitted}`);
    }

    #addRow(message, at) {
        const row = el('li', {class: kindOf(message)}, el('time', {datetime: at.toISOString()}, clock(at)),
            ` ${message.from} → ${message.to} `, el('b', {}, message.type), ` ${details(message)}`);
        insertByTime(this.#list, row, at, ROWS_MAX);
    }

    #animate(message) {
        const from = this.#picture.places.get(message.from);
        const to = this.#picture.places.get(message.to);
        if (!from || !to || from === to || this.#picture.dots.childElementCount >= DOTS_MAX) {
            return;
        }
        const isResponse = message.type.endsWith('Resp');
        const kind = kindOf(message);
        const dot = svg('g', {class: `dot ${kind}${isResponse ? ' response' : ''}${message.reject ? ' reject' : ''}`},
            svg('circle', {r: kind === 'heartbeat' ? 3 : 6}));
        if (kind !== 'heartbeat' && this.#hasRoomForLabel(message, performance.now())) {
            dot.append(svg('text', {y: isResponse ? 20 : -11}, label(message)));
        }
        this.#picture.dots.append(dot);
        // Dots are much slower than messages, so a response often arrives in the same frame as its request. Its dot starts later.
        const flight = dot.animate(path(from, to), {duration: FLIGHT_MILLIS, delay: isResponse ? FLIGHT_MILLIS : 0, easing: 'ease-in-out',
            fill: 'backwards'});
        flight.finished.catch(() => null).then(() => dot.remove());
    }

    #hasRoomForLabel({from, to, type}, now) {
        const key = `${from} ${to} ${type}`;
        const hasRoom = now - (this.#labelTimes.get(key) ?? -LABEL_MILLIS) >= LABEL_MILLIS;
        if (hasRoom) {
            this.#labelTimes.set(key, now);
        }
        return hasRoom;
    }
}

/** Keyframes from one member to the other, to the right of the line between them, so that opposite messages do not collide. */
function path(from, to) {
    const length = Math.hypot(to.x - from.x, to.y - from.y);
    const [x, y] = [(to.x - from.x) / length, (to.y - from.y) / length];
    const at = (place, along) => `translate(${place.x + along * x * RIM - y * SIDE}px, ${place.y + along * y * RIM + x * SIDE}px)`;
    return [
        {transform: at(from, 1), opacity: 0},
        {opacity: 1, offset: 0.1},
        {opacity: 1, offset: 0.9},
        {transform: at(to, -1), opacity: 0},
    ];
}

function label({type, count, entries, reject}) {
    const short = type.replace('Msg', '').replace('Resp', '');
    return `${reject ? '✕ ' : ''}${short}${entries > 0 ? ` +${entries}` : ''}${count > 1 ? ` ×${count}` : ''}`;
}

function details({term, index, entries, count, reject}) {
    const parts = [];
    if (count > 1) {
        parts.push(`${count} times`);
    }
    if (term > 0) {
        parts.push(`term ${term}`);
    }
    if (index > 0) {
        parts.push(`index ${index}`);
    }
    if (entries > 0) {
        parts.push(entries === 1 ? '1 entry' : `${entries} entries`);
    }
    if (reject) {
        parts.push('rejected');
    }
    return parts.join(', ');
}
