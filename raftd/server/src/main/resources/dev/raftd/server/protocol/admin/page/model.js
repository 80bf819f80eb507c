// The state of the cluster: the last frame of each member, and events that follow from comparing it with the previous one.

const TERMS_KEPT = 1024;
const CAMPAIGNS_KEPT = 100;
const RATE_MILLIS = 2000;
const SILENT_MILLIS = 3000;

export const ROLES = {
    StateFollower: 'follower',
    StatePreCandidate: 'pre-candidate',
    StateCandidate: 'candidate',
    StateLeader: 'leader',
};

/** One member. Its link is the state of its frames: 'connecting', 'live', 'silent' or 'lost'. */
export class Member {
    link = 'connecting';
    status = null;
    terms = new Map();
    droppedFrames = 0;
    #samples = [];

    constructor(id) {
        this.id = id;
    }

    get isLive() {
        return this.link === 'live';
    }

    get isAway() {
        return this.link === 'lost' || this.link === 'silent';
    }

    get role() {
        return this.status ? ROLES[this.status.role] ?? this.status.role : 'unknown';
    }

    update(frame, now) {
        this.status = frame.status;
        this.lastFrameAt = now;
        this.#updateTerms(frame.terms, frame.status.log);
        this.#sample(frame, now);
    }

    /** Frames contain only the terms of the newest entries. Older ones stay valid until the log is truncated or compacted. */
    #updateTerms(runs, log) {
        for (const {from, to, term} of runs) {
            for (let index = from; index <= to; index++) {
                this.terms.set(index, term);
            }
        }
        for (const index of this.terms.keys()) {
            if (index > log.lastIndex || index < log.firstIndex || index < log.lastIndex - TERMS_KEPT) {
                this.terms.delete(index);
            }
        }
    }

    #sample(frame, now) {
        const activity = frame.status.activity;
        const messages = [...frame.sent, ...frame.received].reduce((sum, m) => sum + m.count, 0);
        const total = (this.#samples.at(-1)?.messages ?? 0) + messages;
        this.#samples.push({now, applied: frame.status.log.applied, messages: total, syncs: activity?.syncs ?? 0,
            syncNanos: activity?.syncNanos ?? 0, longestSyncNanos: activity?.syncNanosMaxRecent ?? Infinity});
        while (this.#samples.length > 2 && this.#samples[1].now < now - RATE_MILLIS) {
            this.#samples.shift();
        }
    }

    /** Entries and messages per second, and milliseconds per disk sync, over the last two seconds. Null if there is too little data. */
    rates() {
        const first = this.#samples[0];
        const last = this.#samples.at(-1);
        const seconds = last ? (last.now - first.now) / 1000 : 0;
        if (seconds < 0.5 || last.messages < first.messages) {
            return null;
        }
        const syncs = last.syncs - first.syncs;
        return {
            entries: Math.max(0, last.applied - first.applied) / seconds,
            messages: (last.messages - first.messages) / seconds,
            // The total includes pauses of the process; the longest sync does not.
            syncMillis: syncs > 0 ? Math.min((last.syncNanos - first.syncNanos) / syncs, last.longestSyncNanos) / 1e6 : null,
        };
    }
}

/** Dispatches 'frame' for each frame, 'event' for the list of events, and 'change' when the page has to be redrawn. */
export class Model extends EventTarget {
    members = new Map();
    selfId = null;
    leader = null;
    isPaused = false;
    #appliedIndex = -1;
    #config = '';
    #campaigns = new Set();

    constructor() {
        super();
        setInterval(() => this.#findSilentMembers(), 500);
    }

    /** While paused, the model ignores all frames. */
    pause(isPaused) {
        this.isPaused = isPaused;
        this.resetSilence();
    }

    /** Restarts the time after which members count as silent. Call this after the page itself has stopped receiving frames. */
    resetSilence() {
        for (const member of this.members.values()) {
            member.lastFrameAt = performance.now();
        }
    }

    /** @param isOwn whether the frame is from the member that serves this page */
    update(frame, isOwn) {
        if (this.isPaused) {
            return;
        }
        const {id} = frame.status;
        this.selfId = isOwn ? id : this.selfId;
        const member = this.#member(id);
        const previous = member.status;
        this.#connected(member);
        member.update(frame, performance.now());
        this.#updateMembers(frame);
        this.#findCampaigns(frame);
        if (previous) {
            this.#compare(member, previous, frame.status, frame.time);
        }
        this.#findLeader(frame.time);
        this.#emit('frame', frame);
        this.#emit('change');
    }

    #member(id) {
        if (!this.members.has(id)) {
            this.members.set(id, new Member(id));
        }
        return this.members.get(id);
    }

    #connected(member) {
        if (member.isAway) {
            this.#event('link', `Member ${member.id} is connected again`);
            member.status = member.link === 'lost' ? null : member.status;
        }
        member.link = 'live';
    }

    /** Uses the member list of the member that has applied the most entries. */
    #updateMembers(frame) {
        const applied = frame.status.store.index;
        if (applied < this.#appliedIndex) {
            return;
        }
        this.#appliedIndex = applied;
        const ids = new Set(frame.members.map(m => m.id));
        for (const id of [...this.members.keys()].filter(known => !ids.has(known) && known !== this.selfId)) {
            this.members.delete(id);
        }
        for (const {id, learner} of frame.members) {
            this.#member(id).learner = learner;
        }
        this.members = new Map([...this.members].sort(([a], [b]) => a - b));
    }

    lost(id) {
        const member = this.members.get(id);
        if (!member || member.link === 'lost' || this.isPaused) {
            return;
        }
        member.link = 'lost';
        member.lostAt = performance.now();
        this.#event('link', `Member ${id} is not reachable`);
        this.#findLeader(null);
        this.#emit('change');
    }

    /** The member skipped frames because this browser read them too slowly. */
    dropped(id, frames) {
        const member = this.members.get(id);
        if (member) {
            member.droppedFrames += frames;
            this.#event('dropped', `This browser is too slow: ${frames} ${frames === 1 ? 'update' : 'updates'} of member ${id} skipped`);
        }
    }

    #findSilentMembers() {
        if (this.isPaused || document.hidden) {
            return;
        }
        for (const member of this.members.values()) {
            if (member.isLive && performance.now() - member.lastFrameAt > SILENT_MILLIS) {
                member.link = 'silent';
                this.#event('link', `Member ${member.id} is connected, but sends no data`);
                this.#emit('change');
            }
        }
    }

    #compare(member, previous, status, time) {
        const id = member.id;
        const isFollower = status.role === 'StateFollower';
        // #findLeader reports new leaders.
        if (status.role !== 'StateLeader' && (previous.role !== status.role || previous.term !== status.term && !isFollower)) {
            this.#event(isFollower ? 'role' : 'election', `Member ${id} became ${member.role} in term ${status.term}`, time);
        }
        if (status.vote !== 0 && status.vote !== id && (previous.vote !== status.vote || previous.term !== status.term)) {
            this.#event('election', `Member ${id} voted for ${status.vote} in term ${status.term}`, time);
        }
        if (status.log.lastIndex < previous.log.lastIndex) {
            this.#event('log', `Member ${id} removed entries ${status.log.lastIndex + 1} to ${previous.log.lastIndex} from its log`, time);
        }
        if (status.log.snapshotIndex > previous.log.snapshotIndex) {
            this.#event('log', `Member ${id} has a new snapshot up to entry ${status.log.snapshotIndex}`, time);
        }
        for (const alarm of status.alarms.filter(a => !previous.alarms.some(b => b.code === a.code))) {
            this.#event('alarm', `Member ${id}: ${alarm.detail ?? alarm.code}`, time);
        }
        this.#compareConfig(status.config, time);
    }

    /** An election can start and end between two frames, but its vote requests are still reported. */
    #findCampaigns({sent, time}) {
        for (const {type, from, term} of sent) {
            const votes = {MsgPreVote: 'pre-votes', MsgVote: 'votes'}[type];
            const campaign = `${type} ${from} ${term}`;
            if (votes && !this.#campaigns.has(campaign)) {
                this.#campaigns = new Set([...this.#campaigns, campaign].slice(-CAMPAIGNS_KEPT));
                this.#event('election', `Member ${from} requested ${votes} for term ${term}`, time);
            }
        }
    }

    /** Reports a configuration change once, although each member applies it at a different time. */
    #compareConfig(config, time) {
        const reported = JSON.stringify(config);
        if (this.#config === '' || reported === this.#config) {
            this.#config = reported;
            return;
        }
        const newest = [...this.members.values()].filter(m => m.isLive && m.status)
            .reduce((a, b) => b.status.log.applied > a.status.log.applied ? b : a);
        const current = JSON.stringify(newest.status.config);
        if (current !== this.#config) {
            this.#config = current;
            this.#event('config', `New configuration: ${configText(newest.status.config)}`, time);
        }
    }

    /** Finds the leader of the newest term. If the page cannot reach the leader, its followers still report it. */
    #findLeader(time) {
        let newest = null;
        for (const member of this.members.values()) {
            const {lead, term} = member.status ?? {};
            if (member.isLive && lead && (!newest || term > newest.term) && !this.#isJustLost(lead)) {
                newest = {id: lead, term};
            }
        }
        if (newest?.id === this.leader?.id && newest?.term === this.leader?.term) {
            return;
        }
        this.leader = newest;
        this.#event('leader', newest ? `Member ${newest.id} is the leader in term ${newest.term}` : 'No leader is known', time);
    }

    /** Followers report a crashed leader until their election timeout expires. */
    #isJustLost(id) {
        const member = this.members.get(id);
        return member?.link === 'lost' && performance.now() - member.lostAt < SILENT_MILLIS;
    }

    #event(kind, text, time = null) {
        this.#emit('event', {kind, text, at: time ? new Date(time) : new Date()});
    }

    #emit(name, detail = null) {
        this.dispatchEvent(new CustomEvent(name, {detail}));
    }
}

function configText({voters, votersOutgoing, learners, learnersNext}) {
    const set = ids => `{${ids.join(', ')}}`;
    const parts = [`voters ${set(voters)}`];
    if (votersOutgoing.length > 0) {
        parts.push(`previous voters ${set(votersOutgoing)}`);
    }
    if (learners.length + learnersNext.length > 0) {
        parts.push(`learners ${set([...learners, ...learnersNext])}`);
    }
    return parts.join(', ');
}
