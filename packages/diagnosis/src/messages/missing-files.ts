// Explains why a file is not where a program expects it.
import { allContainers } from '../repairs/pod-templates.ts';
import { capitalize, listNames, similarName } from '../wording.ts';
import { isShell } from './command-lines.ts';
import { changeWords, edit, ifTrusted, patch, withNote } from './container-repairs.ts';
import { baseName, certain, commandOf, likely, possible, type Cause, type Failure } from './failure.ts';
import {
  changeMount,
  fileAt,
  folderOf,
  mountAt,
  mountsOf,
  nameInVolume,
  pathIn,
  toMount,
  type Mount,
} from './mounts.ts';
import { explainUnsimulatedWriter } from './unsimulated-writers.ts';

const missing =
  /no such file( or directory)?|not found|does(n't| not) exist|can(not|'t) find( module)?|could not (find|read)|unable to access jarfile|NoSuchFileException|nonexistent directory|directory nonexistent|\bis missing(?! \w)|\bmissing (\w+ )?file/i;
const wrongType = /\b(is|not|operation on) a directory(?! [a-z])/i;
const maxSingleMounts = 5;

export function explainMissingFile(failure: Failure, line: string): Cause | undefined {
  // A client can ask a web server for any file.
  if (line.includes(', client: ') && !line.includes('/index.html')) return undefined;
  const path = pathIn(failure, line, missing);
  // A key that is not found in a file shows that the file exists.
  if (path && /(not found|not exist|find .{1,60}) in ['"]?\/\S*\.\w/.test(line)) return undefined;
  if (path !== undefined) return explainMissingPath(failure, path) ?? explainNoMount(failure, path);
  if (!/No module named|Cannot find module|Could not (import module|find or load main class)/.test(line))
    return undefined;
  const { workingDir } = failure.container;
  const mount = mountsOf(failure).find(
    ({ path: at }) => at === workingDir || /^(\/usr\/src)?\/(app|code|src)$/.test(at),
  );
  return mount && { ...explainHiddenFile(failure, mount, 'the module'), confidence: 'possible' };
}

export function explainMissingPath(failure: Failure, path: string): Cause | undefined {
  if (fileAt(failure, path)) return undefined;
  const mount = mountAt(failure, path);
  return (
    (mount && explainUnsimulatedWriter(failure, [mount])) ??
    (mount && explainSubPath(failure, mount)) ??
    explainOtherPlace(failure, path) ??
    explainUnsharedVolume(failure, path) ??
    (mount && (explainOtherName(failure, mount, path) ?? explainHiddenFile(failure, mount, path)))
  );
}

/** Explains a folder in the place of a file, in the messages of programs and of the runtime. */
export function explainFileType(failure: Failure, line: string): Cause | undefined {
  if (!wrongType.test(line)) return undefined;
  const words = new Set(line.split(/[^\w./@+-]+/));
  const mounts = mountsOf(failure);
  // Node does not print the path.
  const mount = mounts.find(
    ({ path }) => words.has(path) || (line.includes('EISDIR') && !line.includes('/') && /\.\w{2,}$/.test(path)),
  );
  if (mount === undefined) return undefined;
  const { path, settings, files, title } = mount;
  if (settings.subPath && files?.has(settings.subPath)) {
    const repair = changeMount(failure, mount, { mountPath: `${path}/${baseName(settings.subPath)}` });
    return likely(
      `The mount at ${path} puts a file in the place of a folder. With subPath, mountPath must name the file.`,
      repair,
    );
  }
  if (settings.subPath) {
    const text = `The subPath ${settings.subPath} is no file in ${title}, so a folder is mounted at ${path}.`;
    return explainSubPath(failure, mount) ?? likely(text, edit(failure, 'correct subPath'));
  }
  const text = `${capitalize(title)} is mounted as a folder at ${path}, where a file is expected. A single file needs subPath.`;
  if (!mount.isConfiguration) return likely(text, edit(failure, `correct the mount at ${path}`));
  return certain(text, changeMount(failure, mount, { subPath: meantFile(mount, baseName(path)) ?? 'KEY' }));
}

/** The runtime cannot create a mount point inside a volume that is read-only. */
export function explainNestedMount(failure: Failure, line: string): Cause | undefined {
  if (!/error mounting .*(read-only|not a directory|no such file)/.test(line)) return undefined;
  // In most images, /var/run is a link to /run.
  const inner = /to rootfs at "([^"]+)"/.exec(line)?.[1] ?? '';
  const outer = mountAt(failure, folderOf(inner)) ?? mountAt(failure, folderOf(inner).replace(/^\/var(?=\/run)/, ''));
  if (!outer?.isConfiguration && !outer?.settings.readOnly) return undefined;
  const text = `The mount at ${inner} lies inside ${outer.title} at ${outer.path}, which is read-only.`;
  return likely(text, edit(failure, 'change one mountPath, or join the sources in a projected volume'));
}

export function explainRootMount(failure: Failure, line: string): Cause | undefined {
  if (!/invalid mount config|destination can't be|to rootfs at|\bexec(: "| \/)/.test(line)) return undefined;
  const mount = mountsOf(failure).find(({ path }) => path === '');
  if (mount === undefined) return undefined;
  const text = `${capitalize(mount.title)} has the mountPath /, which would hide the whole image.`;
  return certain(text, edit(failure, 'mount the volume at a folder, or its files with subPath'));
}

/** Explains a file in a failing command that a volume of the pod has in another place. No message is needed. */
export function explainFileOfCommand(failure: Failure): Cause | undefined {
  // Only the first path counts, because a later one may be the target of a copy.
  const path = commandOf(failure)
    .flatMap((word) => word.split(/[\s;]+/))
    .find((word) => /^\/[\w./-]+$/.test(word) && !isShell(word));
  if (path === undefined || fileAt(failure, path)) return undefined;
  const cause = explainOtherPlace(failure, path);
  return cause && { ...cause, confidence: 'possible' };
}

function explainSubPath(failure: Failure, mount: Mount): Cause | undefined {
  const { subPath } = mount.settings;
  const names = [...(mount.files?.keys() ?? [])];
  if (!subPath || !mount.files || names.some((name) => `${name}/`.startsWith(`${subPath}/`))) return undefined;
  return certain(
    `The subPath ${subPath} is not in ${mount.title}, so ${mount.path} is an empty folder. The volume has ${listNames(names) || 'no files'}.`,
    changeMount(failure, mount, { subPath: meantFile(mount, subPath) ?? 'KEY' }),
  );
}

/** Finds a volume that has the file, and is mounted at another path or not at all. */
function explainOtherPlace(failure: Failure, path: string): Cause | undefined {
  const name = baseName(path);
  for (const volume of failure.pod.spec.volumes ?? []) {
    const wanted = toMount(failure, volume, { name: volume.name, mountPath: path, subPath: name });
    if (!wanted.files?.has(name)) continue;
    const mount = mountsOf(failure).find((one) => one.volume === volume && (one.settings.subPath ?? name) === name);
    if (mount === undefined)
      return likely(
        `It looks for ${path}, but does not mount this file of ${wanted.title}.`,
        addMount(failure, wanted),
      );
    const actual = mount.settings.subPath ? mount.path : `${mount.path}/${name}`;
    const text = `It looks for ${path}, but the mountPath of ${mount.title} puts this file at ${actual}.`;
    const canMount = path.startsWith('/') && !mountAt(failure, path)?.isConfiguration;
    const repair = canMount ? addMount(failure, wanted) : edit(failure, `use the path ${actual}`);
    return likely(text, correctPath(failure, path, actual) ?? repair);
  }
  return undefined;
}

/** Finds the volume through which another container of the pod provides the file. */
function explainUnsharedVolume(failure: Failure, path: string): Cause | undefined {
  const own = mountAt(failure, path);
  for (const container of allContainers(failure.pod.spec).filter((one) => one !== failure.container)) {
    const other = { ...failure, container, handler: undefined };
    const words = commandOf(other).flatMap((word) => word.split(/[^\w./-]+/));
    const written = words.find((word) => word.startsWith('/') && baseName(word) === baseName(path));
    const theirs = mountAt(other, written ?? path);
    if (theirs === undefined && written !== undefined) {
      const text = `The container ${container.name} uses ${written} outside of any volume, and containers share files only through volumes.`;
      return likely(text, edit(failure, `mount one volume in both containers, and keep ${baseName(path)} in it`));
    }
    if (theirs === undefined || theirs.isConfiguration || theirs.volume === own?.volume) continue;
    const shared = mountsOf(failure).find(({ volume }) => volume === theirs.volume);
    const place = shared ? `mounts that volume at ${shared.path}` : 'does not mount that volume';
    const text = `It looks for ${path}. The container ${container.name} uses ${theirs.title} at ${theirs.path}, but this one ${place}.`;
    if (own) return likely(text, edit(failure, `mount the volume ${theirs.volume.name} at ${own.path}`));
    const mountPath = written === undefined || written === path ? theirs.path : folderOf(path);
    return likely(text, addMount(failure, { ...theirs, settings: { ...theirs.settings, mountPath } }));
  }
  return undefined;
}

function explainOtherName(failure: Failure, mount: Mount, path: string): Cause | undefined {
  const wanted = nameInVolume(mount, path);
  const names = [...(mount.files?.keys() ?? [])];
  const stem = (name: string): string => name.toLowerCase().replace(/\.\w+$/, '');
  const meant = similarName(wanted, names) ?? names.find((name) => stem(name) === stem(wanted));
  // A certificate is not a misspelled key.
  if (meant === undefined || wanted.endsWith('.key') !== meant.endsWith('.key')) return undefined;
  const rename = patch(failure, `name the file ${wanted} in items`, (_, { volumes = [] }) => {
    const { configMap, secret } = volumes.find(({ name }) => name === mount.volume.name) ?? {};
    const source = configMap ?? secret;
    if (source === undefined) return;
    source.items ??= names.map((key) => ({ key, path: key }));
    for (const item of source.items) if (item.path === meant) item.path = wanted;
  });
  const repair = correctPath(failure, path, `${mount.path}/${meant}`) ?? rename;
  return likely(`It looks for ${path}, but in ${mount.title} the file is named ${meant}.`, repair);
}

function explainHiddenFile(failure: Failure, mount: Mount, wanted: string): Cause {
  const { path, title, files, volume } = mount;
  const names = [...(files?.keys() ?? [])];
  const byItems = (volume.configMap ?? volume.secret)?.items ? ', as its items select' : '';
  const content = names.length > 0 ? `has only ${listNames(names)}${byItems}` : 'does not have it';
  const text = `It looks for ${wanted}. ${capitalize(title)} ${content}, and its mount hides all files that the image has in ${path}.`;
  if (names.length === 0 || names.length > maxSingleMounts || byItems)
    return possible(text, edit(failure, `change the mountPath ${path}, unless you can put the file into the volume`));
  const singles = names.map((subPath) => ({ mountPath: `${path}/${subPath}`, subPath }));
  const condition =
    'If the image has the file, mount single files, which get no updates. Otherwise add the missing key.';
  return likely(text, withNote(condition, changeMount(failure, mount, ...singles)));
}

function explainNoMount(failure: Failure, path: string): Cause | undefined {
  if (!path.startsWith('/') || mountAt(failure, path)) return undefined;
  const { spec } = failure.pod;
  const used = new Set(allContainers(spec).flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name)));
  const unused = spec.volumes?.find(({ name }) => !used.has(name));
  const start = `It looks for ${path}, where no volume is mounted.`;
  if (unused) {
    const mount = toMount(failure, unused, { name: unused.name, mountPath: folderOf(path) || path });
    return possible(`${start} The pod has ${mount.title}, but no volumeMounts for it.`, addMount(failure, mount));
  }
  const places = listNames(mountsOf(failure).map((mount) => `${mount.title} at ${mount.path}`));
  return places
    ? possible(`${start} It mounts ${places}.`, edit(failure, 'correct the path or a mountPath'))
    : undefined;
}

function correctPath(failure: Failure, wrong: string, right: string): string | undefined {
  const correct = (word: string): string => word.replaceAll(/[\w./@+-]+/g, (one) => (one === wrong ? right : one));
  return commandOf(failure).some((word) => correct(word) !== word) ? changeWords(failure, correct) : undefined;
}

function addMount(failure: Failure, { settings, title, volume }: Mount): string {
  if (!settings.mountPath.startsWith('/')) return edit(failure, `mount the volume ${settings.name}`);
  const commands = patch(failure, `mount ${title}`, (own) => {
    own.volumeMounts = [...(own.volumeMounts ?? []), settings];
  });
  const isNew = !mountsOf(failure).some((one) => one.volume === volume);
  if (volume.hostPath || (isNew && !volume.configMap && !volume.emptyDir))
    return ifTrusted(`the volume ${volume.name}`, commands);
  return withNote(`If the container should read the volume ${settings.name}:`, commands);
}

function meantFile({ files }: Mount, name: string): string | undefined {
  if (files === undefined || files.has(name)) return name;
  const names = [...files.keys()];
  return names.length === 1 ? names[0] : similarName(name, names);
}
