// The login. The token stays in this tab's sessionStorage, and travels only in the header Authorization.

import {byId, text} from './dom.js';

const STORAGE_KEY = 'raftd-login';
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;

/** The user and its token, or null. */
let login = load();

function load() {
    try {
        return JSON.parse(sessionStorage.getItem(STORAGE_KEY));
    } catch {
        return null;
    }
}

function save(value) {
    login = value;
    try {
        if (value) {
            sessionStorage.setItem(STORAGE_KEY, JSON.stringify(value));
        } else {
            sessionStorage.removeItem(STORAGE_KEY);
        }
    } catch {
        // The browser forbids storage. The login lasts until the page is loaded again.
    }
    drawUser();
}

function drawUser() {
    byId('logout').hidden = !login;
    text(byId('logout'), login ? `Log out ${login.user}` : '');
}

/** Fetches from the member that serves the page, with the token. With a body, the request is a POST. */
export function request(path, signal = null, body = null, accept = '*/*') {
    return fetch(path, {
        method: body ? 'POST' : 'GET',
        headers: {Accept: accept, ...login ? {Authorization: `Bearer ${login.token}`} : {}, ...body ? {'Content-Type': 'application/json'} : {}},
        body: body && JSON.stringify(body),
        cache: 'no-store',
        signal,
    });
}

/** The problem in a response that refuses the user; otherwise null. */
export async function refusalIn(response) {
    if (response.status !== UNAUTHORIZED && response.status !== FORBIDDEN) {
        return null;
    }
    const problem = await response.json();
    return ['unauthenticated', 'permission_denied'].includes(problem.code) ? problem : null;
}

export class LoginForm {
    constructor() {
        drawUser();
        byId('login-form').addEventListener('submit', event => {
            event.preventDefault();
            this.#submit();
        });
        byId('logout').addEventListener('click', () => this.#logOut());
    }

    /** The member does not know the user, so the page shows only the form. */
    require() {
        if (!document.body.classList.contains('locked')) {
            this.#show(login ? 'The login has expired. Log in again.' : 'This cluster requires a login. The page shows what the user may read.');
            save(null);
            document.body.classList.add('locked');
            byId('editor').close();
            byId('user').focus();
        }
    }

    /** Offers to log in as a user with more permissions. */
    suggest(reason) {
        this.#show(reason);
    }

    /** Hides the form, unless a login is required. */
    withdraw() {
        byId('login').hidden = !document.body.classList.contains('locked');
    }

    #show(reason) {
        text(byId('login-reason'), reason);
        byId('login').hidden = false;
    }

    /** Loads the page again, so that nothing remains of the previous user. That would lose a login that is not stored. */
    #restart() {
        if (load()) {
            location.reload();
        } else {
            document.body.classList.remove('locked');
            document.dispatchEvent(new Event('viewchange'));
        }
    }

    /** Keeps the token until the members have revoked it, so that a failed logout can be repeated. */
    async #logOut() {
        let failure = 'the member that serves this page does not respond';
        try {
            const response = await fetch('/v1/logout', {method: 'POST', headers: {Authorization: `Bearer ${login.token}`}});
            const answer = await response.json();
            if (response.ok || ['unauthenticated', 'auth_not_enabled'].includes(answer.code)) {
                save(null);
                location.reload();
                return;
            }
            failure = answer.detail;
        } catch {
            // The failure is reported below.
        }
        this.#show(`The logout failed: ${failure}. You are still logged in; try again, or close this tab.`);
    }

    async #submit() {
        const user = byId('user').value;
        const body = JSON.stringify({name: user, password: byId('password').value});
        byId('password').value = '';
        text(byId('login-reason'), 'Logging in …');
        try {
            const response = await fetch('/v1/login', {method: 'POST', headers: {'Content-Type': 'application/json'}, body});
            const answer = await response.json();
            if (response.ok || answer.code === 'auth_not_enabled') {
                save(response.ok ? {user, token: answer.token} : null);
                this.#restart();
            } else {
                const hint = response.status >= 500 ? ' A login needs a leader; \'raftctl --user NAME why\' works without one.' : '';
                this.#show(`The login failed: ${answer.detail}.${hint}`);
            }
        } catch {
            this.#show('The login failed: the member that serves this page does not respond.');
        }
    }
}
