import { signal } from '../signals';
import { t } from '../text';
import { adopt, askOnce, isLoginNeeded, reason, user } from './gateway';

/**
 * Single sign-on: the authorisation code flow with PKCE. This tab keeps the state and the verifier while the
 * person is at the provider. The member exchanges the code, so the console calls no other host.
 */

const PENDING = 'althing.signOn';

interface Pending {
  readonly state: string;
  readonly verifier: string;
  /** The page to return to. It is only the part after `#`, so it cannot lead to another site. */
  readonly page: string;
}

/** Why the last sign-in failed; empty if it did not. */
export const signOnFailure = signal('');

function redirectUri(): string {
  return location.origin + location.pathname;
}

export async function isSignOnOffered(): Promise<boolean> {
  return (await askOnce<{ enabled: boolean }>('/sso/status')).enabled;
}

/**
 * Leaves the console for the provider's page. After an ended login, the page may hold unsaved input. The provider
 * then opens in a second tab, which passes its response back.
 */
export async function beginSignOn(): Promise<void> {
  // Browsers open a tab only directly after the click.
  const tab = user.value ? window.open() : window;
  try {
    if (!tab) throw new Error(t('signOn.blocked'));
    const { url, state, verifier } = await askOnce<{ url: string; state: string; verifier: string }>('/sso/begin', {
      redirect_uri: redirectUri(),
    });
    const pending: Pending = { state, verifier, page: location.hash };
    if (tab === window) {
      sessionStorage.setItem(PENDING, JSON.stringify(pending));
    } else {
      tab.opener = null;
      awaitSecondTab(pending);
    }
    tab.location.assign(url);
  } catch (error) {
    if (tab !== window) tab?.close();
    signOnFailure.value = reason(error);
  }
}

function awaitSecondTab(pending: Pending): void {
  const channel = new BroadcastChannel(`${PENDING}.${pending.state}`);
  channel.onmessage = (event: MessageEvent<string>) => {
    channel.postMessage('received');
    channel.close();
    void redeem(new URLSearchParams(event.data), pending);
  };
}

/** Completes a sign-in if the provider has just sent the browser back. Call it before the first request. */
export async function finishSignOn(): Promise<void> {
  const answer = new URLSearchParams(location.search);
  if (!answer.has('state')) return;
  const pending = JSON.parse(sessionStorage.getItem(PENDING) ?? 'null') as Pending | null;
  sessionStorage.removeItem(PENDING);
  // The code must not stay in the browser's history.
  history.replaceState(null, '', location.pathname + (pending?.page ?? ''));
  window.dispatchEvent(new HashChangeEvent('hashchange'));
  if (!pending || pending.state !== answer.get('state')) {
    // Only the tab that began a sign-in may finish it. Otherwise a link could sign the person in as another user.
    signOnFailure.value = t('signOn.foreign');
    const channel = new BroadcastChannel(`${PENDING}.${answer.get('state')}`);
    channel.onmessage = () => {
      signOnFailure.value = t('signOn.passed');
      window.close();
    };
    channel.postMessage(answer.toString());
    return;
  }
  await redeem(answer, pending);
}

async function redeem(answer: URLSearchParams, pending: Pending): Promise<void> {
  try {
    const code = answer.get('code');
    const why = answer.get('error_description') ?? answer.get('error') ?? '';
    if (!code) throw new Error(t('signOn.refused', { why }));
    const session = await askOnce<{ user: string; token: string }>('/sso/finish', {
      code,
      verifier: pending.verifier,
      redirect_uri: redirectUri(),
    });
    adopt(session.user, session.token, true);
  } catch (error) {
    signOnFailure.value = reason(error);
    isLoginNeeded.value = true;
  }
}
