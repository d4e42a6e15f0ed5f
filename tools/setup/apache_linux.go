package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha512"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"path/filepath"
	"time"

	"raftzab/internal/machine/zkinstall"
)

// maxArchive bounds the memory that a faulty mirror can consume.
const maxArchive = 200 << 20

// A download ends if it makes no progress for stallTimeout, and at the latest after timeLimit.
var (
	stallTimeout  = 30 * time.Second
	timeLimit     = 5 * time.Minute
	progressEvery = 10 * time.Second
)

// zookeeperFromApache unpacks the release from the first mirror whose archive has the pinned checksum.
func (s *setup) zookeeperFromApache(ctx context.Context, home string) (failures error) {
	for _, mirror := range s.mirrors {
		url := mirror + zkinstall.ArchivePath
		fmt.Fprintln(s.log, "downloading", url, "into", s.cache.dir)
		archive, err := s.download(ctx, url)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			failures = errors.Join(failures, fmt.Errorf("the download failed: %w", err))
		case fmt.Sprintf("%x", sha512.Sum512(archive)) != s.sha512:
			failures = errors.Join(failures, errors.New("the archive does not have the pinned SHA-512 checksum"))
		default:
			return extractLib(archive, home)
		}
	}
	return failures
}

func (s *setup) download(ctx context.Context, url string) ([]byte, error) {
	ctx, stop := context.WithTimeoutCause(ctx, timeLimit, fmt.Errorf("not finished after %v; try ZOOKEEPER_MIRROR=URL", timeLimit))
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := fmt.Errorf("stalled for %v", stallTimeout)
	timer := time.AfterFunc(stallTimeout, func() { cancel(stalled) })
	defer timer.Stop()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept-Encoding", "identity") // the checksum covers the compressed bytes
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	var archive bytes.Buffer
	for said := time.Now(); archive.Len() < maxArchive; {
		timer.Reset(stallTimeout)
		if time.Since(said) > progressEvery {
			fmt.Fprintln(s.log, "downloading ZooKeeper:", progress(archive.Len(), response.ContentLength))
			said = time.Now()
		}
		if _, err := io.CopyN(&archive, response.Body, 32<<10); err == io.EOF {
			return archive.Bytes(), nil
		} else if err != nil {
			return nil, err
		}
	}
	return nil, errors.New("the archive is too large")
}

// progress takes a total of -1 if the mirror has not stated one.
func progress(done int, total int64) string {
	if total < 0 {
		return fmt.Sprintf("%.1f MB", float64(done)/1e6)
	}
	return fmt.Sprintf("%.1f of %.1f MB", float64(done)/1e6, float64(total)/1e6)
}

// extractLib extracts a release's lib directory, which contains the jars and their licences.
func extractLib(archive []byte, home string) error {
	unzipped, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		return err
	}
	files := tar.NewReader(unzipped)
	for {
		file, err := files.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if inLib, _ := path.Match("*/lib/*", path.Clean(file.Name)); inLib && file.Typeflag == tar.TypeReg {
			if err := save(filepath.Join(home, "lib", path.Base(file.Name)), files); err != nil {
				return err
			}
		}
	}
}
