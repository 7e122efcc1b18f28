// Package disk provides in-memory FUSE file systems that lose unsynced changes in a power failure.
//
// A sync of a file makes its contents and size durable, but not its name. A sync of a directory makes its
// entries durable. Sectors and renames are atomic. Everything else may survive in any combination.
package disk

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
)

const sectorBytes = 512

// A Supply powers several disks, so that they fail at the same instant. The zero value is switched on.
type Supply struct {
	mutex        sync.Mutex // guards the supply and all its disks
	off          bool
	ignoresSyncs bool
	observe      func(Operation) bool
}

// An Operation is a change or sync that a disk is about to perform.
type Operation struct {
	Disk *Disk
	Kind string // create, link, rename, remove, truncate, write or sync
	Name string // the last name of the file or directory, without its path
}

// Observe calls a function before each operation, and cuts the power if it returns true. The calls are
// serialized and must not use the supply or its disks. A nil function ends the observation.
func (s *Supply) Observe(observe func(Operation) (cut bool)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.observe = observe
}

// Switch turns the power on or off. Without power, every change and sync fails with EIO and has no effect.
func (s *Supply) Switch(on bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.off = !on
}

// IgnoreSyncs makes all later syncs on all disks succeed without any effect.
func (s *Supply) IgnoreSyncs() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.ignoresSyncs = true
}

// A Disk holds a file system, and outlives its mounts. Its methods are safe for concurrent use.
type Disk struct {
	supply        *Supply
	root          *inode
	lastNumber    uint64    // numbers both inodes and changes
	unsynced      []*change // oldest first
	failingSuffix string
	failedReads   int
	openFlags     uint32 // of the current mount
}

type inode struct {
	number uint64
	mode   uint32
	name   string

	data, durableData []byte
	dirtySectors      map[int]bool

	entries        map[string]*inode
	durableEntries map[string]durableEntry
	lastRename     *change
}

// A durableEntry remembers the change that wrote it, so that an older change cannot overwrite it.
type durableEntry struct {
	target *inode // nil if the entry was removed
	change uint64
}

// A change is an atomic update of directory entries: two for a rename, and otherwise one.
type change struct {
	number   uint64
	updates  []update
	requires *change // an earlier rename of the same inode
	durable  bool
}

type update struct {
	directory *inode
	name      string
	target    *inode // nil removes the entry
}

// New returns an empty disk.
func New(supply *Supply) *Disk {
	d := &Disk{supply: supply}
	d.root = d.newInode(syscall.S_IFDIR|0o755, "/")
	return d
}

func (d *Disk) lock() (unlock func()) {
	d.supply.mutex.Lock()
	return d.supply.mutex.Unlock
}

// FailReads makes reads fail with EIO for all files whose names have a suffix, including open files. Only a
// mount with direct I/O passes every read to the disk.
func (d *Disk) FailReads(suffix string) {
	defer d.lock()()
	d.failingSuffix, d.failedReads = suffix, 0
}

// AllowReads ends the fault of FailReads, and returns the number of reads that failed.
func (d *Disk) AllowReads() int {
	defer d.lock()()
	d.failingSuffix = ""
	return d.failedReads
}

// Losses counts the unsynced changes that a power failure dropped.
type Losses struct{ Sectors, Sizes, Entries int }

// Recover replaces the contents of an unmounted disk with what a power failure leaves, and adds to the
// losses. Each unsynced sector, size and change of a directory survives with the given probability.
func (d *Disk) Recover(survival float64, losses *Losses) {
	defer d.lock()()
	survives := func() bool { return rand.Float64() < survival }
	for _, c := range d.unsynced {
		if survives() {
			c.persist()
		}
	}
	for _, c := range d.unsynced {
		if !c.durable {
			losses.Entries++
		}
	}
	d.unsynced = nil
	d.root.recover(survives, losses)
}

func (i *inode) recover(survives func() bool, losses *Losses) {
	size := len(i.data)
	if durableSize := len(i.durableData); size != durableSize && !survives() {
		losses.Sizes++
		if size > durableSize && rand.IntN(2) == 0 {
			size = durableSize + rand.IntN(size-durableSize) // only some of the appends were recorded
		} else {
			size = durableSize
		}
	}
	maps.DeleteFunc(i.dirtySectors, func(int, bool) bool {
		if survives() {
			return false
		}
		losses.Sectors++
		return true
	})
	i.flush(size)
	i.data, i.lastRename = slices.Clone(i.durableData), nil
	clear(i.entries)
	for name, entry := range i.durableEntries {
		if entry.target != nil {
			i.entries[name], entry.target.name = entry.target, name
			entry.target.recover(survives, losses)
		}
	}
}

// flush makes a size and the dirty sectors within it durable.
func (i *inode) flush(size int) {
	i.durableData = resized(i.durableData, size)
	for sector := range i.dirtySectors {
		if start, end := sector*sectorBytes, min((sector+1)*sectorBytes, size, len(i.data)); start < end {
			copy(i.durableData[start:end], i.data[start:end])
		}
	}
	clear(i.dirtySectors)
}

func resized(data []byte, size int) []byte {
	return append(data[:min(size, len(data))], make([]byte, max(0, size-len(data)))...)
}

func (i *inode) markDirty(start, end int) {
	for sector := start / sectorBytes; start < end && sector*sectorBytes < end; sector++ {
		i.dirtySectors[sector] = true
	}
}

func (i *inode) resize(size int) {
	// After a truncation, the zeros of an extension replace durable bytes.
	i.markDirty(len(i.data), min(size, len(i.durableData)))
	i.data = resized(i.data, size)
}

func (i *inode) write(offset int, data []byte) {
	i.resize(max(len(i.data), offset+len(data)))
	copy(i.data[offset:], data)
	i.markDirty(offset, offset+len(data))
}

func (c *change) persist() {
	if c == nil || c.durable {
		return
	}
	c.requires.persist()
	c.durable = true
	for _, u := range c.updates {
		if u.directory.durableEntries[u.name].change < c.number {
			u.directory.durableEntries[u.name] = durableEntry{u.target, c.number}
		}
	}
}

// The methods below require the lock.

// powered announces an operation, and reports whether the disk has the power to perform it.
func (d *Disk) powered(kind, name string) bool {
	s := d.supply
	s.off = s.off || s.observe != nil && s.observe(Operation{d, kind, name})
	return !s.off
}

func (d *Disk) newInode(mode uint32, name string) *inode {
	d.lastNumber++
	return &inode{
		number: d.lastNumber, mode: mode, name: name,
		dirtySectors: map[int]bool{}, entries: map[string]*inode{}, durableEntries: map[string]durableEntry{},
	}
}

func (d *Disk) apply(updates ...update) *change {
	for _, u := range updates {
		if u.target == nil {
			delete(u.directory.entries, u.name)
		} else {
			u.directory.entries[u.name], u.target.name = u.target, u.name
		}
	}
	d.lastNumber++
	c := &change{number: d.lastNumber, updates: updates}
	d.unsynced = append(d.unsynced, c)
	return c
}

func (d *Disk) rename(from *inode, name string, to *inode, newName string) {
	moved := from.entries[name]
	c := d.apply(update{from, name, nil}, update{to, newName, moved})
	c.requires, moved.lastRename = moved.lastRename, c
}

func (d *Disk) sync(i *inode) {
	if d.supply.ignoresSyncs {
		return
	}
	i.flush(len(i.data))
	d.unsynced = slices.DeleteFunc(d.unsynced, func(c *change) bool {
		if slices.ContainsFunc(c.updates, func(u update) bool { return u.directory == i }) {
			c.persist()
		}
		return c.durable
	})
}

func (d *Disk) readFails(i *inode) bool {
	fails := d.failingSuffix != "" && strings.HasSuffix(i.name, d.failingSuffix)
	if fails {
		d.failedReads++
	}
	return fails
}
