package disk

import (
	"context"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

// Mount mounts the disk on an existing directory. It requires root and /dev/fuse.
//
// With direct I/O, every read and write reaches the disk, which is slow. Otherwise, the page cache serves reads and
// collects writes. The kernel passes them on when a file is synced or closed, and they remain unsynced until the
// sync itself arrives.
func (d *Disk) Mount(directory string, directIO bool) (*fuse.Server, error) {
	options := fuse.MountOptions{
		DirectMountStrict: true, DisableXAttrs: true, DisableReadDirPlus: true, DisableSplice: true,
		ExplicitDataCacheControl: true, MaxWrite: 1 << 20,
	}
	d.openFlags = fuse.FOPEN_DIRECT_IO
	if !directIO {
		d.openFlags, options.ExtraCapabilities = fuse.FOPEN_KEEP_CACHE, fuse.CAP_WRITEBACK_CACHE
	}
	timeout := time.Hour // a mounted disk changes only through the kernel, so its cache of names stays valid
	server, err := fs.Mount(directory, &node{disk: d, inode: d.root}, &fs.Options{
		EntryTimeout: &timeout, AttrTimeout: &timeout, NegativeTimeout: &timeout, MountOptions: options,
	})
	if err != nil {
		return nil, err
	}
	return server, closeDevicesOnExec()
}

// closeDevicesOnExec keeps child processes from inheriting /dev/fuse, which go-fuse opens without O_CLOEXEC. If this
// process died, they would keep the connection open and wait forever for their own requests, even after SIGKILL.
func closeDevicesOnExec() error {
	descriptors, err := os.ReadDir("/proc/self/fd")
	for _, descriptor := range descriptors {
		target, _ := os.Readlink("/proc/self/fd/" + descriptor.Name()) // fails if it has been closed
		if number, err := strconv.Atoi(descriptor.Name()); err == nil && target == "/dev/fuse" {
			syscall.CloseOnExec(number)
		}
	}
	return err
}

// A node presents an inode to the kernel for one mount. The kernel has already checked that names exist or
// are free, and it implements file locks.
type node struct {
	fs.Inode
	disk  *Disk
	inode *inode
}

// go-fuse ignores a method with the wrong signature.
var _ interface {
	fs.NodeStatfser
	fs.NodeGetattrer
	fs.NodeSetattrer
	fs.NodeLookuper
	fs.NodeReaddirer
	fs.NodeMkdirer
	fs.NodeCreater
	fs.NodeLinker
	fs.NodeRenamer
	fs.NodeUnlinker
	fs.NodeRmdirer
	fs.NodeOpener
	fs.NodeReader
	fs.NodeWriter
	fs.NodeFsyncer
} = (*node)(nil)

// perform runs an operation under the lock, unless the power has failed.
func (n *node) perform(kind, name string, operation func() syscall.Errno) syscall.Errno {
	defer n.disk.lock()()
	if name == "" {
		name = n.inode.name
	}
	if !n.disk.powered(kind, name) {
		return syscall.EIO
	}
	return operation()
}

func (i *inode) describe(out *fuse.Attr) {
	out.Ino, out.Mode, out.Size, out.Nlink = i.number, i.mode, uint64(len(i.data)), 1
}

func (n *node) child(ctx context.Context, i *inode, out *fuse.EntryOut) *fs.Inode {
	i.describe(&out.Attr)
	return n.NewInode(ctx, &node{disk: n.disk, inode: i}, fs.StableAttr{Mode: i.mode & syscall.S_IFMT, Ino: i.number})
}

func (n *node) Statfs(_ context.Context, out *fuse.StatfsOut) syscall.Errno {
	const blocks = 1 << 24 // 64 GiB, all free
	*out = fuse.StatfsOut{Bsize: 4096, Frsize: 4096, Blocks: blocks, Bfree: blocks, Bavail: blocks, NameLen: 255}
	return 0
}

func (n *node) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	defer n.disk.lock()()
	n.inode.describe(&out.Attr)
	return 0
}

// Setattr changes only sizes. Owners, permissions and times are fixed.
func (n *node) Setattr(ctx context.Context, file fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) (errno syscall.Errno) {
	if size, ok := in.GetSize(); ok {
		errno = n.perform("truncate", "", func() syscall.Errno {
			n.inode.resize(int(size))
			return 0
		})
	}
	n.Getattr(ctx, file, out)
	return errno
}

func (n *node) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	defer n.disk.lock()()
	if found := n.inode.entries[name]; found != nil {
		return n.child(ctx, found, out), 0
	}
	return nil, syscall.ENOENT
}

func (n *node) Readdir(context.Context) (fs.DirStream, syscall.Errno) {
	defer n.disk.lock()()
	var entries []fuse.DirEntry
	for name, i := range n.inode.entries {
		entries = append(entries, fuse.DirEntry{Name: name, Mode: i.mode, Ino: i.number})
	}
	return fs.NewListDirStream(entries), 0
}

func (n *node) create(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (child *fs.Inode, errno syscall.Errno) {
	errno = n.perform("create", name, func() syscall.Errno {
		created := n.disk.newInode(mode, name)
		n.disk.apply(update{n.inode, name, created})
		child = n.child(ctx, created, out)
		return 0
	})
	return child, errno
}

func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.create(ctx, name, mode|syscall.S_IFDIR, out)
}

func (n *node) Create(ctx context.Context, name string, _, mode uint32, out *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	child, errno := n.create(ctx, name, mode|syscall.S_IFREG, out)
	return child, nil, n.disk.openFlags, errno
}

func (n *node) Link(_ context.Context, target fs.InodeEmbedder, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return target.EmbeddedInode(), n.perform("link", name, func() syscall.Errno {
		linked := target.(*node).inode
		n.disk.apply(update{n.inode, name, linked})
		linked.describe(&out.Attr)
		return 0
	})
}

func (n *node) Rename(_ context.Context, name string, newParent fs.InodeEmbedder, newName string, flags uint32) syscall.Errno {
	return n.perform("rename", name, func() syscall.Errno {
		to := newParent.(*node).inode
		if flags != 0 {
			return syscall.EINVAL
		}
		if replaced := to.entries[newName]; replaced != nil && len(replaced.entries) > 0 {
			return syscall.ENOTEMPTY
		}
		n.disk.rename(n.inode, name, to, newName)
		return 0
	})
}

func (n *node) Unlink(_ context.Context, name string) syscall.Errno {
	return n.perform("remove", name, func() syscall.Errno {
		if len(n.inode.entries[name].entries) > 0 {
			return syscall.ENOTEMPTY
		}
		n.disk.apply(update{n.inode, name, nil})
		return 0
	})
}

func (n *node) Rmdir(ctx context.Context, name string) syscall.Errno { return n.Unlink(ctx, name) }

func (n *node) Open(context.Context, uint32) (fs.FileHandle, uint32, syscall.Errno) {
	return nil, n.disk.openFlags, 0
}

func (n *node) Read(_ context.Context, _ fs.FileHandle, buffer []byte, offset int64) (fuse.ReadResult, syscall.Errno) {
	defer n.disk.lock()()
	if n.disk.readFails(n.inode) {
		return nil, syscall.EIO
	}
	rest := n.inode.data[min(int(offset), len(n.inode.data)):]
	return fuse.ReadResultData(buffer[:copy(buffer, rest)]), 0
}

func (n *node) Write(_ context.Context, _ fs.FileHandle, data []byte, offset int64) (uint32, syscall.Errno) {
	return uint32(len(data)), n.perform("write", "", func() syscall.Errno {
		n.inode.write(int(offset), data)
		return 0
	})
}

// Fsync serves both files and directories.
func (n *node) Fsync(context.Context, fs.FileHandle, uint32) syscall.Errno {
	return n.perform("sync", "", func() syscall.Errno {
		n.disk.sync(n.inode)
		return 0
	})
}
