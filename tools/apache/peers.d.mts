export default function compiledPeers(): string;
