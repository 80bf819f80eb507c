// The first line of the page, which says whether everything is well, and a tile for each member.

import {call, Poller} from './api.js';
import {visible} from './bytes.js';
import {attribute, byId, el, reconcile, text} from './dom.js';
import {capitalized, count, duration, rate} from './format.js';
import {ROLES} from './model.js';

const REFRESH_MILLIS = 2000;
const SIGNS = {good: '✓', warning: '!', bad: '✕', unknown: '?'};

export class Health {
    #login;

    constructor(login) {
        this.#login = login;
        new Poller(document.querySelector('nav'), REFRESH_MILLIS, () => this.#refresh());
    }

    async #refresh() {
        const {body, problem} = await call('/v1/overview');
        document.body.classList.toggle('stale', !body);
        if (body) {
            draw(body);
        } else if (['unauthenticated', 'permission_denied'].includes(problem.code)) {
            drawLine('unknown', 'Log in to see this cluster', '', '');
            this.#login.require();
        } else {
            drawLine('bad', capitalized(problem.detail), 'The data below is out of date.',
                problem.next ?? 'open the page of another member, or run \'raftctl why\'');
        }
    }
}

function drawLine(level, headline, summary, next) {
    attribute(byId('health'), 'class', level);
    text(byId('sign'), SIGNS[level]);
    text(byId('headline'), visible(headline));
    text(byId('summary'), summary);
    text(byId('next'), next ? `Next step: ${visible(next)}` : '');
    document.title = `${SIGNS[level]} ${visible(headline)} · raftd`;
}

function draw({member: self, healthy, severity, headline, causes, members, margin}) {
    const leader = members.filter(m => m.status?.role === 'StateLeader').sort((a, b) => b.status.term - a.status.term)[0];
    const answered = members.filter(m => m.answered);
    const isBad = severity === 'CRITICAL' || members.some(m => !m.serves && !m.learner);
    const leadership = leader ? `${capitalized(leader.label)} is the leader in term ${leader.status.term}` : 'No leader answers';
    // The diagnosis blames a member only after it has missed some heartbeats.
    const justLost = healthy && members.find(m => !m.answered);
    drawLine(justLost ? 'warning' : healthy ? 'good' : isBad ? 'bad' : 'warning', capitalized(justLost ? `${justLost.label} does not answer` : headline),
        `${leadership} · ${answered.length} of ${members.length} members connected${copyText(members, leader)}${backupText(leader?.status.backup)}`
            + marginText(margin),
        healthy ? '' : causes[0].next);
    const problems = healthy ? [] : causes.filter(cause => cause.code !== 'in_flight');
    drawCauses(problems);
    const tiles = byId('tiles');
    reconcile(tiles, members.map(m => m.label), () => el('li', {}, el('h3'), el('p', {class: 'role'}), el('dl'), el('p', {class: 'cause'})));
    members.forEach((member, i) => drawTile(tiles.children[i], member, member.id === self, leader, problems.find(c => c.member === member.id)));
}

function marginText(margin) {
    return margin ? ` · ${visible(margin.sentence)}` : '';
}

/** Only the leader measures the lag. Without one, the member that has applied the most knows the state best. */
function copyText(members, leader) {
    const newest = members.filter(m => m.status?.follow).sort((a, b) => b.status.log.applied - a.status.log.applied)[0];
    const follow = (leader ?? newest)?.status.follow;
    if (!follow || follow.state === 'promoted') {
        return '';
    }
    const source = visible(follow.source.urls.join(', '));
    if (follow.state === 'switched') {
        return ` · switched from ${source}, not finished`;
    }
    const copy = ` · ${['forwarding', 'switching'].includes(follow.state) ? follow.state : 'read-only'} copy of ${source}`;
    if (follow.state === 'stopped') {
        return `${copy}, stopped at revision ${follow.revision}`;
    }
    const lag = follow.lagMillis < 1000 ? `${follow.lagMillis} ms` : duration(follow.lagMillis);
    return `${copy}, ${follow.leading ? `lag ${lag}` : 'lag unknown'}`;
}

function backupText(backup) {
    if (!backup?.writing || backup.checking) {
        return '';
    }
    return backup.index > 0 ? ` · restorable up to revision ${backup.revision}` : ' · no restorable backup';
}

function drawCauses(causes) {
    byId('causes').hidden = causes.length === 0;
    text(byId('causes-title'), causes.length === 1 ? 'Evidence' : `All ${causes.length} causes, with evidence`);
    byId('cause-list').replaceChildren(...causes.map(({code, sentence, next, evidence}) => el('li', {},
        el('b', {}, capitalized(visible(sentence))), ' ', el('code', {}, code),
        ...evidence.map(line => el('p', {class: 'hint'}, visible(line))), el('p', {}, `Next step: ${visible(next)}`))));
}

function drawTile(tile, member, isSelf, leader, cause) {
    const [title, role, facts, sentence] = tile.children;
    const {label, name, learner, answered, status} = member;
    attribute(tile, 'class', `tile ${!answered ? 'down' : cause ? 'troubled' : member === leader ? 'leads' : ''}`);
    const ownName = name && !/^member-\d+$/.test(name) ? ` · ${visible(name)}` : '';
    text(title, `${capitalized(label)}${ownName}${isSelf ? ' (this page)' : ''}`);
    text(role, !answered ? '✕ no answer' : !status ? 'busy' : learner ? 'learner' : ROLES[status.role]);
    text(sentence, cause ? capitalized(visible(cause.sentence)) : '');
    const figures = new Map(status ? figuresOf(member, leader) : []);
    reconcile(facts, figures.keys(), term => el('div', {}, el('dt', {}, term), el('dd')));
    [...figures.values()].forEach((value, i) => text(facts.children[i].lastElementChild, value));
}

function figuresOf({id, status}, leader) {
    const progress = leader?.status.peers.find(peer => peer.id === id);
    const behind = id === leader?.id ? '0' : progress ? count(Math.max(0, leader.status.log.lastIndex - progress.match)) : '–';
    const syncMillis = status.activity.syncNanosMaxRecent / 1e6;
    return [['entries behind', behind], ['slowest sync', syncMillis ? `${rate(syncMillis)} ms` : '–'], ['uptime', duration(status.uptimeMillis)]];
}
