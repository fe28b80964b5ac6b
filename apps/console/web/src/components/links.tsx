import { href } from '../navigation/route.js';

export const TopicLink = ({ topic }: { topic: string }) => <a href={href('topics', { topic })}>{topic}</a>;

export const GroupLink = ({ group }: { group: string }) => <a href={href('groups', { group })}>{group}</a>;
