// The incidents of the last hour, which each member records. Incidents that several members report become one row.

import {call, Poller} from './api.js';
import {visible} from './bytes.js';
import {byId, clock, el, text} from './dom.js';
import {capitalized} from './format.js';

const PERIOD_MILLIS = 3_600_000;
const REFRESH_MILLIS = 10_000;
/** Reports of the same incident by several members are at most this far apart. */
const SAME_INCIDENT_MILLIS = 10_000;
const ROWS_MAX = 100;
const LEADERSHIP = new Set(['leader_changed', 'no_leader']);
/** Codes without a duration. The text of 'paused' contains one. */
const MOMENTARY = new Set(['started', 'paused', ...LEADERSHIP]);

export class Incidents {
    #charts;
    #list = byId('incident-list');
    /** By member. The last report of a member that no longer answers stays valid. */
    #reports = new Map();
    #samples = new Map();

    /** @param charts draws the samples, which arrive with the incidents */
    constructor(charts) {
        this.#charts = charts;
        new Poller(byId('incidents'), REFRESH_MILLIS, () => this.#refresh());
    }

    async #refresh() {
        const since = Date.now() - PERIOD_MILLIS;
        const {body, problem} = await call(`/v1/incidents/cluster?since=${since}`);
        for (const {id, incidents, samples} of body?.members ?? []) {
            this.#samples.set(id, samples);
            this.#reports.set(id, incidents);
        }
        const missing = body?.missing.length > 0 ? `No current report from member ${body.missing.join(', ')}.` : '';
        this.#draw(since, problem ? `${capitalized(problem.detail)}.` : missing);
        this.#charts.draw([...this.#samples.values()]);
    }

    #draw(since, gap) {
        const rows = merged([...this.#reports].flatMap(([id, incidents]) => withDurations(id, incidents)))
            .filter(incident => incident.at >= since);
        const shortened = `The last ${ROWS_MAX} of ${rows.length}. To see all of them, run 'raftctl history'.`;
        text(byId('incidents-hint'), rows.length > ROWS_MAX ? `${gap} ${shortened}`.trim() : gap || (rows.length === 0 ? 'None.' : ''));
        this.#list.replaceChildren(...rows.slice(0, ROWS_MAX).map(row));
        byId('peak-list').replaceChildren(...peaks(this.#samples, since));
    }
}

/** One row for each kind of measurement, with its highest value on any member. */
function peaks(samplesByMember, since) {
    const all = [...samplesByMember].flatMap(([id, samples]) => samples.filter(sample => sample.atMillis >= since)
        .flatMap(({atMillis, syncMillis, links}) => [
            ['Slowest disk sync', syncMillis, `ms on member ${id}`],
            ...links.flatMap(({peer, roundTripMillis, unacknowledgedBytes, unacknowledgedMillis}) => [
                ['Longest round trip', roundTripMillis, `ms from member ${id} to member ${peer}`],
                ['Most unacknowledged data', unacknowledgedBytes, `bytes from member ${id} to member ${peer}`],
                ['Oldest unacknowledged entry', unacknowledgedMillis, `ms from member ${id} to member ${peer}`]]),
        ].map(([name, value, where]) => ({name, value, where, date: new Date(atMillis)}))));
    const highest = new Map();
    for (const measurement of all) {
        if (measurement.value > (highest.get(measurement.name)?.value ?? -1)) {
            highest.set(measurement.name, measurement);
        }
    }
    return [...highest.values()].map(({name, value, where, date}) =>
        el('li', {}, el('time', {datetime: date.toISOString()}, clock(date).slice(0, 8)), ` ${name}: ${value} ${where}`));
}

/** An incident is read elsewhere and long after it was recorded. */
function forLater(detail, reporter) {
    return detail.replaceAll('this member', `member ${reporter}`).replaceAll(/(?<=\d (?:ms|s|min|h|days)) ago\b/g, ' earlier');
}

/** Joins the beginning and the end of each incident that a member recorded. */
function withDurations(reporter, records) {
    const incidents = [];
    let open = new Map();
    for (const {atMillis, code, member, detail, detailWithKeys, endedAfterSeconds} of records) {
        const key = `${code} ${member}`;
        if (endedAfterSeconds !== undefined) {
            const start = open.get(key);
            if (start) {
                start.duration = `lasted ${endedAfterSeconds} s`;
            }
            open.delete(key);
            continue;
        }
        if (code === 'started') {
            // Incidents that were ongoing when the member stopped have no recorded end.
            open.forEach(incident => incident.duration = `lasted until member ${reporter} restarted`);
            open = new Map();
        }
        const incident = {key, code, at: atMillis, detail: detailWithKeys ?? forLater(detail, reporter),
            reporters: [reporter], duration: null};
        incidents.push(incident);
        if (!MOMENTARY.has(code)) {
            incident.duration = 'ongoing';
            open.set(key, incident);
        }
    }
    return incidents;
}

/** Merges reports of the same incident by several members. Returns the newest incident first. */
function merged(incidents) {
    const rows = [];
    for (const incident of incidents.sort((a, b) => a.at - b.at)) {
        const same = rows.findLast(other => other.key === incident.key && incident.at - other.at < SAME_INCIDENT_MILLIS
            && !other.reporters.includes(incident.reporters[0]));
        if (same) {
            same.reporters.push(...incident.reporters);
        } else {
            rows.push(incident);
        }
    }
    return rows.reverse();
}

function row({code, at, detail, reporters, duration}) {
    const date = new Date(at);
    const kind = LEADERSHIP.has(code) ? 'leader' : duration === 'ongoing' ? 'alarm' : '';
    const source = `reported by ${reporters.length === 1 ? 'member' : 'members'} ${reporters.sort((a, b) => a - b).join(', ')}`;
    return el('li', {class: kind}, el('time', {datetime: date.toISOString()}, clock(date).slice(0, 8)),
        ` ${capitalized(visible(detail))} `, el('small', {}, duration ? `${duration}, ${source}` : source));
}
