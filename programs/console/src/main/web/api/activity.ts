import { readLookActivityResponse, type LookActivityResponse } from '#api';
import { ask } from './gateway';

/** Returns the usage of each user at any member, through the one that served the page. */
export async function activityOf(member: string): Promise<LookActivityResponse> {
  return readLookActivityResponse(await ask('/ui/activity', { member }));
}
