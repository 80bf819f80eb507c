// Event streams. A broken stream is opened again after a growing delay.

import {byId} from './dom.js';
import {refusalIn, request} from './login.js';

const RETRY_MILLIS_MIN = 500;
const RETRY_MILLIS_MAX = 4000;

/** Reads server-sent events. EventSource cannot be used, because it cannot send a token. */
async function* events(response) {
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
        const blocks = (rest + chunk.value).split('\n\n');
        rest = blocks.pop();
        for (const lines of blocks.map(block => block.split('\n'))) {
            const field = name => lines.find(line => line.startsWith(`${name}: `))?.slice(name.length + 2);
            yield {name: field('event'), data: field('data')};
        }
    }
}

export class Stream {
    #connection = null;
    #retryMillis = RETRY_MILLIS_MIN;
    #timer = 0;

    /** @param handlers functions to call: event(name, data), lost() and refused(problem) */
    constructor(path, handlers) {
        this.path = path;
        this.handlers = handlers;
    }

    open() {
        if (!this.#connection) {
            this.#connection = new AbortController();
            this.#follow(this.#connection.signal);
        }
    }

    async #follow(signal) {
        let refusal = null;
        try {
            const response = await request(this.path, signal, null, 'text/event-stream');
            refusal = await refusalIn(response);
            if (response.ok) {
                await this.#read(response, signal);
            }
        } catch {
            // The connection has failed, or the stream was closed.
        }
        if (signal.aborted) {
            return;
        }
        this.close();
        this.handlers.lost();
        if (refusal) {
            this.handlers.refused(refusal);
        } else {
            this.#timer = setTimeout(() => this.open(), this.#retryMillis);
            this.#retryMillis = Math.min(2 * this.#retryMillis, RETRY_MILLIS_MAX);
        }
    }

    async #read(response, signal) {
        for await (const event of events(response)) {
            if (!signal.aborted) {
                this.#dispatch(event);
            }
        }
    }

    /** An error in a view must not look like a lost connection. */
    #dispatch({name, data}) {
        try {
            if (data !== undefined) {
                this.#retryMillis = RETRY_MILLIS_MIN;
                this.handlers.event(name, JSON.parse(data));
            }
        } catch (error) {
            reportError(error);
        }
    }

    close() {
        clearTimeout(this.#timer);
        this.#connection?.abort();
        this.#connection = null;
    }
}

/** The frames of all members, which the member that serves the page relays. The stream is open only while the Raft tab is displayed. */
export class RaftStream {
    #view = byId('raft-view');
    #model;
    #login;
    #stream;

    constructor(model, login) {
        this.#model = model;
        this.#login = login;
        this.#stream = new Stream('/v1/live?cluster=true', {
            event: (name, data) => this.#received(name, data),
            lost: () => model.lost(model.selfId),
            refused: problem => this.#refused(problem),
        });
        for (const name of ['visibilitychange', 'viewchange']) {
            document.addEventListener(name, () => this.#follow());
        }
    }

    #follow() {
        this.#model.resetSilence();
        this.#stream.close();
        this.#view.classList.remove('needs-root');
        this.#login.withdraw();
        if (!document.hidden && this.#view.checkVisibility()) {
            this.#stream.open();
        }
    }

    #received(name, data) {
        if (name === 'frame' || name === 'relayed') {
            this.#model.update(data, name === 'frame');
        } else if (name === 'lost') {
            this.#model.lost(data.member);
        } else if (name === 'dropped') {
            this.#model.dropped(this.#model.selfId, data.frames);
        }
    }

    #refused(problem) {
        if (problem.code === 'unauthenticated') {
            this.#login.require();
        } else {
            this.#view.classList.add('needs-root');
            this.#login.suggest(`Refused: ${problem.detail}. This tab shows the log, which contains all keys and values.`);
        }
    }
}
