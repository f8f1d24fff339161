package host

import "syscall"

// FullDisk returns a sentence if the disk of a folder is full, and "" if it has space or that is unknown. A node cannot report this
// itself, because its log is on the same disk.
func FullDisk(folder string) string {
	const minFree = 1 << 20 // a node that exits frees a few blocks
	var volume syscall.Statfs_t
	if syscall.Statfs(folder, &volume) != nil || volume.Blocks == 0 || volume.Bavail*uint64(volume.Bsize) >= minFree {
		return ""
	}
	return "the disk is full: free some space for " + folder
}
