// The journey of an entry through the cluster, as the members recorded it: a timeline per member, and a table of all stages.

import {call} from './api.js';
import {byId, el, text} from './dom.js';
import {settings} from './settings.js';

const STAGES = {
    'received': () => 'request received',
    'proposed': () => 'proposed to Raft',
    'forwarded': peer => `forwarded to ${peer || 'the leader'}`,
    'proposal-received': peer => `proposal received from ${peer}`,
    'append-received': peer => `MsgApp received from ${peer}`,
    'appended': () => 'appended in memory',
    'sent': peer => `MsgApp sent to ${peer}`,
    'write-begun': () => 'log write started',
    'synced': () => 'durable',
    'ack-sent': peer => `acknowledgement sent to ${peer}`,
    'ack-received': peer => `acknowledgement received from ${peer}`,
    'committed': peer => peer ? `committed after the acknowledgement of ${peer}` : 'committed',
    'applied': () => 'applied',
    'answered': () => 'response sent',
    'reported': () => 'reported to watches',
};
/** Bars from one stage to another: CSS class, first stage, last stage. */
const BARS = [['write', 'write-begun', 'synced']];
const MILESTONES = new Set(['committed', 'applied', 'answered']);

export class Journey {
    #details = byId('journey-details');
    #requests = 0;
    #onChoose;

    /** @param onChoose called with the index of the entry that the user asks for */
    constructor(onChoose) {
        this.#onChoose = onChoose;
        onSubmit('journey-form', 'index', value => {
            onChoose(Number(value));
            this.show(Number(value));
        });
        onSubmit('revision-form', 'revision', value => this.showRevision(value));
    }

    async show(index) {
        const request = ++this.#requests;
        byId('index').value = index;
        byId('revision').value = '';
        const {body, problem} = await call(`/v1/journey/cluster?index=${index}`);
        const parts = body ? details(body) : await entryOnly(index);
        if (request === this.#requests) {
            this.#draw(body ? summary(body) : `The journey of entry ${index} is not available: ${problem.detail}.`, parts);
        }
    }

    /** @param revision decimal digits */
    async showRevision(revision) {
        const request = ++this.#requests;
        byId('revision').value = revision;
        const {body, problem} = await call(`/v1/journey/cluster?revision=${revision}`);
        if (request !== this.#requests) {
            return;
        }
        byId('index').value = body?.index ?? '';
        if (body) {
            this.#onChoose(body.index);
            this.#draw(`Revision ${revision} is entry ${body.index}. ${summary(body)}`, details(body));
        } else {
            this.#draw(`The journey of revision ${revision} is not available: ${problem.detail}.`, []);
        }
    }

    #draw(sentence, parts) {
        text(byId('journey-summary'), sentence);
        this.#details.replaceChildren(...parts);
        byId('journey').scrollIntoView({block: 'nearest', behavior: settings.isAnimated ? 'smooth' : 'instant'});
    }
}

function onSubmit(form, input, action) {
    byId(form).addEventListener('submit', event => {
        event.preventDefault();
        action(byId(input).value);
    });
    byId(input).addEventListener('focus', event => event.target.select());
}

/** Shows the log entry if no member recorded its journey. */
async function entryOnly(index) {
    const {body} = await call(`/v1/log?from=${index}&to=${index}&limit=1`);
    const entry = body?.entries.find(e => e.index === index);
    return entry ? head(entry) : [el('h3', {}, `Entry ${index}`), el('p', {class: 'hint'}, 'This entry is not in the log of the member that serves this page.')];
}

function head({index, term, text: words}) {
    return [
        el('h3', {}, `Entry ${index}, term ${term}`),
        el('p', {class: 'entry'}, words || (words === '' ? 'empty entry of a new leader' : 'no longer in any log')),
    ];
}

function details(journey) {
    const parts = [
        ...head(journey),
        timeline(journey),
        el('ul', {class: 'legend'}, el('li', {class: 'write'}, 'log write'),
            el('li', {class: 'critical-path'}, 'critical path of the request'), el('li', {class: 'milestone'}, 'committed, applied, response sent')),
        ...journey.notes.map(note => el('p', {class: 'hint'}, note)),
        ...journey.missing.map(({member, reason}) => el('p', {class: 'hint'}, `Member ${member} ${reason}.`)),
    ];
    return [el('div', {}, ...parts), stages(journey)];
}

function summary({index, totalNanos, quorum, leader, members}) {
    const total = `All recorded stages took ${millis(totalNanos)}.`;
    if (!quorum) {
        const committed = members.some(m => m.stages.some(s => s.stage === 'committed' || s.stage === 'applied'));
        return `Entry ${index} ${!committed ? 'is not known to be committed'
            : leader === 0 ? 'is part of the initial configuration' : 'is committed; its acknowledgements were not recorded'}. ${total}`;
    }
    const closed = quorum.closedBy === 0 ? '' : `, when member ${quorum.closedBy} acknowledged it`;
    const outgoing = quorum.votersOutgoing.length > 0 ? ` and {${quorum.votersOutgoing.join(', ')}}` : '';
    return `Entry ${index} was committed after ${millis(quorum.nanos)}${closed}. Members {${quorum.acknowledged.join(', ')}} of `
        + `{${quorum.voters.join(', ')}}${outgoing} had stored it. ${total}`;
}

function timeline(journey) {
    const total = Math.max(journey.totalNanos, 1);
    const label = 'Timeline of the stages; the table lists them';
    const picture = el('div', {class: 'timeline', role: 'img', 'aria-label': label});
    for (const member of journey.members) {
        const head = el('span', {class: 'head'}, `${member.id} ${member.role}`);
        picture.append(el('div', {class: 'lane'}, head, track(member, journey, total)));
    }
    const marks = ['0', millis(total / 2), millis(total)].map(mark => el('span', {}, mark));
    picture.append(el('div', {class: 'lane'}, el('span', {}), el('div', {class: 'scale'}, ...marks)));
    return picture;
}

function track({id, stages}, {critical}, total) {
    const row = el('div', {class: 'track'});
    const at = name => stages.find(s => s.stage === name)?.nanos;
    for (const [kind, from, to] of BARS) {
        if (at(from) !== undefined && at(to) !== undefined) {
            row.append(placed(el('span', {class: `bar ${kind}`}), at(from), at(to), total));
        }
    }
    for (const step of critical.filter(s => s.fromMember === id && s.toMember === id)) {
        row.append(placed(el('span', {class: 'bar critical'}), step.fromNanos, step.toNanos, total));
    }
    for (const {stage, nanos} of stages) {
        row.append(placed(el('span', {class: `tick${MILESTONES.has(stage) ? ' milestone' : ''}`}), nanos, nanos, total));
    }
    return row;
}

function placed(element, from, to, total) {
    element.style.left = `${100 * from / total}%`;
    element.style.width = to > from ? `${100 * (to - from) / total}%` : '';
    return element;
}

function stages(journey) {
    const onPath = new Set(journey.critical.flatMap(s => [
        `${s.fromMember} ${s.fromStage} ${s.fromPeer}`, `${s.toMember} ${s.toStage} ${s.toPeer}`]));
    const all = journey.members.flatMap(m => m.stages.map(s => ({member: m.id, ...s}))).sort((a, b) => a.nanos - b.nanos);
    const rows = all.map(s => {
        const critical = onPath.has(`${s.member} ${s.stage} ${s.peer}`);
        return el('tr', {class: critical ? 'critical' : null}, el('td', {}, millis(s.nanos)), el('td', {}, s.member),
            el('td', {}, STAGES[s.stage]?.(s.peer) ?? s.stage, critical ? el('span', {class: 'critical'}, ' ●') : null));
    });
    const heads = ['time', 'member', 'stage (● critical path)'].map(name => el('th', {scope: 'col'}, name));
    return el('div', {class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'All stages'},
        el('table', {}, el('thead', {}, el('tr', {}, ...heads)), el('tbody', {}, ...rows)));
}

function millis(nanos) {
    const ms = nanos / 1e6;
    return ms < 10 ? `${ms.toFixed(2)} ms` : `${ms.toFixed(1)} ms`;
}
