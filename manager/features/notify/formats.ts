/** Turns a message into the request that a receiver's format asks for. */
import { createHmac } from "node:crypto";
import type { Receiver } from "../../../shared/domain/objects.ts";
import type { MessageBody, MessageFormat } from "../../../shared/features/notify/message.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type Message, type Paragraph, type Tone, type Wording, wordingOf } from "./wording.ts";

export interface Payload {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** Parameters to add to the receiver's URL. */
  readonly query?: Readonly<Record<string, string>>;
}

export const SECRET_PREFIX = "whsec_";

/** ntfy turns a longer body into an attachment. */
const NTFY_BYTES = 4_000;
const SLACK_SECTION = 3_000;
/** Slack takes 50 blocks, which nobody would read. */
const SLACK_CHARACTERS = 6_000;
const DISCORD_CHARACTERS = 2_000;
const DISCORD_SUPPRESS_EMBEDS = 1 << 2;

const TONES: Readonly<Record<Tone, { mark: string; tag: string; priority: string }>> = {
  critical: { mark: "🔴", tag: "red_circle", priority: "high" },
  warning: { mark: "🟠", tag: "orange_circle", priority: "default" },
  resolved: { mark: "🟢", tag: "green_circle", priority: "default" },
  neutral: { mark: "🔵", tag: "large_blue_circle", priority: "low" },
};

const PLAIN_FORMATS: Readonly<
  Record<Exclude<MessageFormat, "json">, (wording: Wording) => Payload>
> = { ntfy, slack, discord };

/** @param now the time of this attempt, which the signature covers */
export function payloadOf(
  { format, secret = "" }: Pick<Receiver, "format" | "secret">,
  message: Message,
  now: Instant,
): Payload {
  const wording = wordingOf(message);
  if (format !== "json") return PLAIN_FORMATS[format](wording);
  const document: MessageBody = {
    type: message.isTest ? "cluster.test" : "cluster.changed",
    timestamp: new Date(message.createdMs).toISOString(),
    data: { summary: wording.summary, ...message.news },
  };
  const { headers, body } = asJson(document);
  const seconds = String(Math.floor(now / 1_000));
  const signed = {
    "webhook-id": message.id,
    "webhook-timestamp": seconds,
    "webhook-signature": signatureOf(secret, `${message.id}.${seconds}.${body}`),
  };
  return { headers: { ...headers, ...signed }, body };
}

/** The symmetric scheme of the Standard Webhooks specification. */
function signatureOf(secret: string, content: string): string {
  const key = Buffer.from(secret.slice(SECRET_PREFIX.length), "base64");
  return `v1,${createHmac("sha256", key).update(content).digest("base64")}`;
}

function asJson(document: object): Payload {
  return { headers: { "content-type": "application/json" }, body: JSON.stringify(document) };
}

function ntfy({ tone, summary, paragraphs }: Wording): Payload {
  const render = ({ heading, lines, choice, output = [] }: Paragraph): readonly string[] => [
    // The title is the heading of a single paragraph.
    ...[...(paragraphs.length > 1 ? [heading] : []), ...lines].map(withoutLinks),
    ...choiceLines(choice, withoutLinks),
    ...output.map((line) => `| ${withoutLinks(line)}`),
  ];
  const headers = {
    "content-type": "text/plain; charset=utf-8",
    // RFC 2047 carries any text. ntfy would also decode it if a user's text looked like this.
    title: `=?UTF-8?B?${Buffer.from(withoutLinks(summary)).toString("base64")}?=`,
    priority: TONES[tone].priority,
    tags: TONES[tone].tag,
  };
  const texts = shorten(paragraphs.map(render), NTFY_BYTES, (text) => Buffer.byteLength(text));
  return { headers, body: texts.join("\n\n") };
}

/** Slack looks for no mentions, links or markup in `plain_text`. */
function slack({ tone, summary, paragraphs, cluster }: Wording): Payload {
  const render = ({ tone, heading, lines, choice, output = [] }: Paragraph): readonly string[] =>
    [
      `${TONES[tone].mark} ${heading}`,
      ...lines,
      ...choiceLines(choice),
      ...output.map((line) => `| ${line}`),
    ].map(escapeSlack);
  const plain = (text: string): object => ({ type: "plain_text", text, emoji: false });
  const sections = paragraphs.slice(0, 40).map((one) => cut(render(one), SLACK_SECTION, lengthOf));
  const texts = shorten(sections, SLACK_CHARACTERS, lengthOf, paragraphs.length);
  return asJson({
    // With blocks, this text is only the notification on a phone or a desktop.
    text: `${TONES[tone].mark} ${escapeSlack(withoutMentions(withoutLinks(summary)))}`,
    mrkdwn: false,
    unfurl_links: false,
    unfurl_media: false,
    blocks: [
      ...texts.map((text) => ({ type: "section", text: plain(text) })),
      { type: "context", elements: [plain(escapeSlack(`Skep cluster ${cluster}`))] },
    ],
  });
}

function discord({ paragraphs, cluster }: Wording): Payload {
  const render = (one: Paragraph, at: number): readonly string[] => {
    const { tone, heading, lines, choice, output = [] } = one;
    const place = at === 0 ? `[${cluster}] ` : "";
    return [
      `${TONES[tone].mark} **${escapeDiscord(`${place}${heading}`.trimEnd())}**`,
      ...lines.map(escapeDiscord),
      ...choiceLines(choice, escapeDiscord, (command) => codeBlock([command])),
      ...(output.length === 0 ? [] : [codeBlock(output)]),
    ];
  };
  const content = shorten(paragraphs.map(render), DISCORD_CHARACTERS, lengthOf).join("\n\n");
  const document = { content, allowed_mentions: { parse: [] }, flags: DISCORD_SUPPRESS_EMBEDS };
  // Without `wait`, Discord reports success for a message that it has not saved.
  return { ...asJson(document), query: { wait: "true" } };
}

type Markup = (text: string) => string;

function choiceLines(
  choice: Paragraph["choice"] = [],
  asText: Markup = (text) => text,
  asCommand: Markup = (command) => command,
): readonly string[] {
  return choice.flatMap(({ text, command }) =>
    command === undefined ? [asText(text)] : [asText(text), asCommand(command)],
  );
}

const ZERO_WIDTH_SPACE = "\u200b";
const lengthOf = (text: string): number => text.length;

function withoutLinks(text: string): string {
  return text.replace(/:(?=\/\/)|\bwww(?=\.)/gi, `$&${ZERO_WIDTH_SPACE}`);
}

function withoutMentions(text: string): string {
  return text.replaceAll("@", `@${ZERO_WIDTH_SPACE}`);
}

function escapeSlack(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

/** Discord hides a backslash before any punctuation. */
function escapeDiscord(text: string): string {
  return withoutMentions(withoutLinks(text)).replace(/[\\*_~`|<>#[\]/-]|(?<=^\s*\d+)\./g, "\\$&");
}

/** Three backticks in a row would end the block. */
function codeBlock(lines: readonly string[]): string {
  return `\`\`\`\n${lines.join("\n").replaceAll("`", `\`${ZERO_WIDTH_SPACE}`)}\n\`\`\``;
}

type Measure = (text: string) => number;

/** Joins the lines of as many paragraphs as fit, and says how many it has left out. */
function shorten(
  paragraphs: readonly (readonly string[])[],
  limit: number,
  sizeOf: Measure,
  total: number = paragraphs.length,
): readonly string[] {
  const rest = (count: number): string => `… and ${count} more. See: skep status`;
  let room = limit - sizeOf(rest(total)) - 2;
  const texts: string[] = [];
  for (const lines of paragraphs) {
    const text = (texts.length === 0 ? cut(lines, room, sizeOf) : lines).join("\n");
    if (sizeOf(text) > room) break;
    texts.push(text);
    room -= sizeOf(text) + 2;
  }
  return texts.length < total ? [...texts, rest(total - texts.length)] : texts;
}

/** Leaves out whole lines from the end, because a cut within a line could break an escape. */
function cut(lines: readonly string[], limit: number, sizeOf: Measure): readonly string[] {
  if (sizeOf(lines.join("\n")) <= limit) return lines;
  const kept = lines.slice(0, -1);
  while (kept.length > 0 && sizeOf([...kept, "…"].join("\n")) > limit) kept.pop();
  return [...kept, "…"];
}
