import { becomeLeader } from './leader.ts';
import { becomeFollower, type Member } from './member.ts';
import { majoritySize } from './configuration.ts';
import type { Message, NodeId } from './types.ts';

/**
 * Whether this member may start an election. Learners, removed members and joining members may not. A member with a
 * committed but unapplied configuration change may not either, because it could win with votes that no longer count.
 */
function canCampaign(member: Member): boolean {
  return member.isVoter && member.log.nextCommittedChange(0) === 0;
}

/**
 * Counts a tick of a follower or candidate. After the election timeout, the member starts an election. If it may not
 * campaign, it only sets the leader to unknown.
 */
export function tickElection(member: Member): void {
  member.electionElapsed++;
  if (member.electionElapsed < member.electionTimeout) return;
  if (!campaign(member)) {
    member.leader = 0;
    member.restartElectionTimer();
  }
}

/**
 * Starts a pre-vote, which finds out whether this member could win an election. Without it, a reconnecting member would
 * disturb a working leader with its higher term. Returns false if the member may not campaign.
 */
export function campaign(member: Member): boolean {
  if (member.role === 'leader' || !canCampaign(member)) return false;
  member.role = 'preCandidate';
  member.leader = 0;
  requestVotes(member, 'preVote', false);
  return true;
}

/** Starts an election without a pre-vote, because the leader is transferring its leadership to this member. */
export function campaignForTransfer(member: Member): void {
  if (member.role !== 'leader' && canCampaign(member)) becomeCandidate(member, true);
}

function becomeCandidate(member: Member, transfer: boolean): void {
  becomeFollower(member, member.term + 1, 0);
  member.role = 'candidate';
  // The vote requests are sent only after this vote is on disk, so it counts immediately.
  member.vote = member.id;
  requestVotes(member, 'vote', transfer);
}

function requestVotes(member: Member, type: 'preVote' | 'vote', transfer: boolean): void {
  const { log } = member;
  member.restartElectionTimer();
  member.votes.clear();
  member.votes.set(member.id, true);
  if (countVotes(member)) return;
  const term = type === 'preVote' ? member.term + 1 : member.term;
  const { lastIndex, lastTerm } = log;
  for (const to of member.configuration.voters) {
    if (to !== member.id) member.send({ type, from: member.id, to, term, lastIndex, lastTerm, transfer });
  }
}

/** Counts the votes. If they decide the election, changes the role and returns true. */
function countVotes(member: Member): boolean {
  const { voters } = member.configuration;
  const needed = majoritySize(voters.length);
  let granted = 0;
  let refused = 0;
  for (const id of voters) {
    const vote = member.votes.get(id);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  if (granted >= needed) {
    if (member.role === 'preCandidate') becomeCandidate(member, false);
    else becomeLeader(member);
    return true;
  }
  if (refused <= voters.length - needed) return false;
  becomeFollower(member, member.term, 0);
  return true;
}

export function handleVoteReply(member: Member, message: Message & { type: 'preVoteReply' | 'voteReply' }): void {
  const askingRole = message.type === 'preVoteReply' ? 'preCandidate' : 'candidate';
  if (member.role !== askingRole) return;
  // The reply to a pre-vote has the requested term if it was granted. Any other term belongs to an earlier campaign.
  if (message.type === 'preVoteReply' && message.granted && message.term !== member.term + 1) return;
  if (!member.votes.has(message.from)) member.votes.set(message.from, message.granted);
  countVotes(member);
}

/**
 * Whether the leader's lease is valid. Until the election timeout has passed since its last message, vote requests are
 * ignored, so that a disconnected or removed member cannot depose a working leader. A leadership transfer overrides the
 * lease.
 */
export function isInLease(member: Member): boolean {
  return member.role === 'leader' || (member.leader !== 0 && member.electionElapsed < member.electionTicks);
}

/** Handles a vote request of the current term, or a pre-vote, which may be for a later term. */
export function handleVoteRequest(member: Member, message: Message & { type: 'preVote' | 'vote' }): void {
  const free =
    member.vote === message.from ||
    (member.vote === 0 && member.leader === 0) ||
    (message.type === 'preVote' && message.term > member.term);
  const granted = free && member.log.isUpToDate(message.lastIndex, message.lastTerm);
  if (message.type === 'preVote') {
    sendVoteReply(member, 'preVoteReply', message.from, granted ? message.term : member.term, granted);
    return;
  }
  if (granted) {
    member.vote = message.from;
    member.electionElapsed = 0;
  }
  sendVoteReply(member, 'voteReply', message.from, member.term, granted);
}

/** Rejects a request of an older term. The reply tells the candidate the current term. */
export function rejectVote(member: Member, message: Message & { type: 'preVote' | 'vote' }): void {
  sendVoteReply(member, message.type === 'preVote' ? 'preVoteReply' : 'voteReply', message.from, member.term, false);
}

function sendVoteReply(
  member: Member,
  type: 'preVoteReply' | 'voteReply',
  to: NodeId,
  term: number,
  granted: boolean,
): void {
  member.send({ type, from: member.id, to, term, granted });
}
