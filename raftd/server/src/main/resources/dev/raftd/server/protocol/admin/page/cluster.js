// The members on a circle, and a card with the figures of each member.

import {attribute, byId, el, reconcile, svg, text} from './dom.js';
import {rate, size} from './format.js';

const RADIUS = 26;
const HEIGHT = 310;
/** Space for the labels above or below a member. */
const LABEL = 46;
const LINKS = {
    connecting: 'connecting …',
    live: '',
    silent: 'connected, but sends no data',
    lost: 'not reachable',
};
const SHORT_LINKS = {connecting: 'connecting', silent: 'silent', lost: 'unreachable'};
/** A card shows these figures at once, and the others on request. */
const MAIN_FIGURES = ['term', 'committed', 'applied'];

export class Picture {
    #picture = byId('picture');
    #links = svg('g', {class: 'links'});
    #nodes = svg('g');
    /** Contains the moving messages. */
    dots = svg('g');
    /** Position of each member, by id. */
    places = new Map();
    #width = 0;

    constructor(requestDraw) {
        this.#picture.append(this.#links, this.dots, this.#nodes);
        new ResizeObserver(([entry]) => {
            this.#width = Math.round(entry.contentRect.width);
            requestDraw();
        }).observe(this.#picture);
    }

    draw(model) {
        if (this.#width === 0) {
            return;
        }
        attribute(this.#picture, 'viewBox', `0 0 ${this.#width} ${HEIGHT}`);
        this.#place([...model.members.keys()]);
        this.#drawLinks(model);
        reconcile(this.#nodes, this.places.keys(), newNode);
        for (const node of this.#nodes.children) {
            this.#drawNode(node, model.members.get(Number(node.dataset.key)), model);
        }
        attribute(this.#picture, 'aria-label', `Members and messages. ${[...model.members.values()].map(describe)
            .join('. ')}`);
    }

    /** Places the members on a circle that starts at the top and is stretched to fill the picture. Two members are side by side. */
    #place(ids) {
        const start = ids.length === 2 ? Math.PI : -Math.PI / 2;
        const angles = ids.map((_, i) => 2 * Math.PI * i / ids.length + start);
        const width = Math.min(this.#width - 2 * RADIUS - 50, 480);
        const xs = stretched(angles.map(Math.cos), this.#width / 2, width);
        const ys = stretched(angles.map(Math.sin), HEIGHT / 2, HEIGHT - 2 * (RADIUS + LABEL));
        this.places.clear();
        ids.forEach((id, i) => this.places.set(id, {x: xs[i], y: ys[i], above: ys[i] < HEIGHT / 2 - 10}));
    }

    #drawLinks(model) {
        const ids = [...this.places.keys()];
        const pairs = ids.flatMap((a, i) => ids.slice(i + 1).map(b => [a, b]));
        reconcile(this.#links, pairs.map(([a, b]) => `${a}-${b}`), () => svg('line'));
        pairs.forEach(([a, b], i) => {
            const line = this.#links.children[i];
            const from = this.places.get(a);
            const to = this.places.get(b);
            attribute(line, 'x1', from.x);
            attribute(line, 'y1', from.y);
            attribute(line, 'x2', to.x);
            attribute(line, 'y2', to.y);
            attribute(line, 'class', linkClass(model, a, b));
        });
    }

    #drawNode(node, member, model) {
        const place = this.places.get(member.id);
        const leads = model.leader?.id === member.id;
        attribute(node, 'transform', `translate(${place.x} ${place.y})`);
        attribute(node, 'class', `node ${stateClass(member)}${leads ? ' leads' : ''}`);
        text(node.querySelector('.id'), member.id);
        text(node.querySelector('.role'), member.isLive ? (member.learner ? 'learner' : member.role) : SHORT_LINKS[member.link]);
        attribute(node.querySelector('.role'), 'y', place.above ? -RADIUS - 26 : RADIUS + 22);
        attribute(node.querySelector('.term'), 'y', place.above ? -RADIUS - 11 : RADIUS + 37);
        text(node.querySelector('.term'), member.status ? `term ${member.status.term}` : '');
        text(node.querySelector('.crown'), leads ? '★' : '');
    }
}

function stateClass(member) {
    return member.isAway ? 'away' : member.isLive ? member.role : '';
}

function newNode() {
    return svg('g', {},
        svg('circle', {r: RADIUS + 5, class: 'ring'}), svg('circle', {r: RADIUS, class: 'body'}),
        svg('text', {class: 'id', y: 2}), svg('text', {class: 'crown', y: 19}),
        svg('text', {class: 'role'}), svg('text', {class: 'term'}));
}

/** Moves and scales values so that they fill the space around the middle. */
function stretched(values, middle, room) {
    const low = Math.min(...values);
    const span = Math.max(...values) - low;
    return values.map(value => span < 1e-6 ? middle : middle + room * ((value - low) / span - 0.5));
}

/** Lines from the leader are highlighted, and dashed while it probes the follower or sends it a snapshot. */
function linkClass(model, a, b) {
    const lead = model.leader?.id;
    if (lead !== a && lead !== b) {
        return '';
    }
    const peer = model.members.get(lead)?.status?.peers.find(p => p.id === (lead === a ? b : a));
    return `used ${peer && peer.state !== 'StateReplicate' ? 'probing' : ''}`;
}

function describe(member) {
    const state = member.isLive ? member.role : LINKS[member.link];
    return `Member ${member.id}: ${state}${member.status ? `, term ${member.status.term}` : ''}`;
}

export class Cards {
    #list = byId('members');

    draw(model) {
        reconcile(this.#list, model.members.keys(), () => el('li', {}, el('h3', {}), el('p', {class: 'state'}), el('dl', {class: 'main'}),
            el('details', {}, el('summary', {}, 'More figures'), el('dl', {}))));
        for (const card of this.#list.children) {
            drawCard(card, model.members.get(Number(card.dataset.key)), model);
        }
    }
}

function drawCard(card, member, model) {
    attribute(card, 'class', `card ${stateClass(member)}`);
    const [title, state, main, details] = card.children;
    const stateText = member.isLive ? `${member.role}${member.learner ? ', learner' : ''}` : LINKS[member.link];
    text(title, `Member ${member.id}${member.id === model.selfId ? ' (this page)' : ''}`);
    text(state, stateText);
    const values = figures(member, model);
    drawFigures(main, MAIN_FIGURES.filter(name => values.has(name)), values);
    drawFigures(details.lastElementChild, [...values.keys()].filter(name => !MAIN_FIGURES.includes(name)), values);
}

function drawFigures(facts, names, values) {
    reconcile(facts, names, name => el('div', {}, el('dt', {}, name), el('dd', {})));
    for (const fact of facts.children) {
        text(fact.lastElementChild, values.get(fact.dataset.key));
    }
}

function figures(member, model) {
    const facts = new Map(member.status ? ownFigures(member) : []);
    const progress = progressOf(member.id, model);
    if (progress) {
        facts.set('progress', progress);
    }
    return facts;
}

function ownFigures(member) {
    const {term, vote, lead, log, store} = member.status;
    const rates = member.isLive ? member.rates() : null;
    return [
        ['term', term],
        ['leader', lead === 0 ? '–' : lead],
        ['voted for', vote === 0 ? '–' : vote],
        ['last entry', log.lastIndex],
        ['durable', log.stableIndex],
        ['committed', log.committed],
        ['applied', log.applied],
        ['snapshot', log.snapshotIndex === 0 ? '–' : log.snapshotIndex],
        ['keys', store.keys],
        ['size', store.size.quotaBytes ? `${size(store.size.bytes)} of ${size(store.size.quotaBytes)}` : size(store.size.bytes)],
        ...capacityRows(member.status.capacity),
        ['old versions', store.size.oldVersions],
        ['leases', store.leases],
        ['watches', store.watches.behind ? `${store.watches.count}, ${store.watches.behind} behind` : store.watches.count],
        ['entries/s', rates ? rate(rates.entries) : '–'],
        ['messages/s', rates ? rate(rates.messages) : '–'],
        ['disk sync', rates?.syncMillis ? `${rates.syncMillis.toFixed(1)} ms` : '–'],
        ...member.droppedFrames > 0 ? [['skipped updates', member.droppedFrames]] : [],
    ];
}

function capacityRows(capacity) {
    const {index, disk, closest} = capacity;
    const {usedBytes, limitBytes} = capacity[closest];
    return [
        ['index', index.limitBytes ? `${size(index.usedBytes)} of ${size(index.limitBytes)}` : size(index.usedBytes)],
        ['files', size(disk.usedBytes)],
        ['closest limit', limitBytes ? `${closest}, ${Math.floor(100 * usedBytes / limitBytes)} %` : '–'],
    ];
}

/** The leader's Progress of a follower. */
function progressOf(id, model) {
    const peer = model.leader && model.leader.id !== id && model.members.get(model.leader.id)?.status?.peers.find(p => p.id === id);
    const next = peer && peer.next !== peer.match + 1 ? `, next ${peer.next}` : '';
    return peer ? `${peer.state.replace('State', '').toLowerCase()}, match ${peer.match}${next}` : null;
}
