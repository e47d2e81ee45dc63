package main

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/pluginpb"
)

// reference returns the Markdown page that describes the files of a request: first the services, then the messages
// and enums of each file. It fails if the audiences do not name every service, if a service or method has no
// comment, or if two headings would have the same anchor.
func reference(req *pluginpb.CodeGeneratorRequest, audiences []audience) ([]byte, error) {
	registry, err := protodesc.NewFiles(&descriptorpb.FileDescriptorSet{File: req.ProtoFile})
	if err != nil {
		return nil, err
	}
	p := &page{paths: req.FileToGenerate, anchors: map[string]bool{}}
	var files []protoreflect.FileDescriptor
	services := map[string]protoreflect.ServiceDescriptor{}
	for _, path := range req.FileToGenerate {
		file, err := registry.FindFileByPath(path)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
		for service := range each(file.Services()) {
			services[string(service.FullName())] = service
		}
	}
	if err := checkAudiences(audiences, services); err != nil {
		return nil, err
	}
	p.hidden = internalTypes(files, audiences, services)
	audiences = slices.DeleteFunc(slices.Clone(audiences), func(a audience) bool { return a.isInternal })

	// The types follow in the order of the services that use them, so that those of dealers come first.
	var ordered []protoreflect.FileDescriptor
	for _, a := range audiences {
		for _, name := range a.services {
			ordered = p.withImports(ordered, services[name].ParentFile())
		}
	}
	for _, file := range files {
		ordered = p.withImports(ordered, file)
	}
	ordered = slices.DeleteFunc(ordered, func(file protoreflect.FileDescriptor) bool {
		return !slices.ContainsFunc(topTypes(file), func(d protoreflect.Descriptor) bool { return !p.hidden[d] })
	})

	p.heading(1, "gRPC services")
	p.add(preface)
	p.contents(audiences, ordered)
	for _, a := range audiences {
		p.heading(2, a.title)
		p.add(a.intro)
		for _, name := range a.services {
			p.service(services[name])
		}
	}
	for _, file := range ordered {
		p.heading(2, file.Path())
		p.add(blocks(fileComment(file))...)
		p.types(file.Messages(), file.Enums())
	}
	return []byte(strings.Join(p.blocks, "\n\n") + "\n"), errors.Join(p.problems...)
}

func checkAudiences(audiences []audience, services map[string]protoreflect.ServiceDescriptor) error {
	const advice = "correct the list in scripts/tools/protogen/audiences.go"
	var listed []string
	for _, a := range audiences {
		listed = append(listed, a.services...)
	}
	for _, name := range listed {
		if services[name] == nil {
			return fmt.Errorf("no .proto file has the service %s; %s", name, advice)
		}
	}
	for name := range services {
		if !slices.Contains(listed, name) {
			return fmt.Errorf("the service %s has no audience; %s", name, advice)
		}
	}
	return nil
}

// page collects the reference, one Markdown block after the other.
type page struct {
	paths    []string // of the files that the page describes
	hidden   map[protoreflect.Descriptor]bool
	blocks   []string
	anchors  map[string]bool // of the headings so far
	problems []error
}

func (p *page) add(blocks ...string) { p.blocks = append(p.blocks, blocks...) }

func (p *page) heading(level int, title string) {
	if p.anchors[anchor(title)] {
		p.problems = append(p.problems, fmt.Errorf("the heading %s has the anchor of an earlier heading; rename one of them", title))
	}
	p.anchors[anchor(title)] = true
	p.add(strings.Repeat("#", level) + " " + escape(title))
}

// withImports appends a file and then the files that it imports. It leaves out those that the list already has,
// and those that the page does not describe.
func (p *page) withImports(list []protoreflect.FileDescriptor, file protoreflect.FileDescriptor) []protoreflect.FileDescriptor {
	if slices.Contains(list, file) || !slices.Contains(p.paths, file.Path()) {
		return list
	}
	list = append(list, file)
	for imported := range each(file.Imports()) {
		list = p.withImports(list, imported.FileDescriptor)
	}
	return list
}

func (p *page) contents(audiences []audience, files []protoreflect.FileDescriptor) {
	var rows [][]string
	for _, a := range audiences {
		var links []string
		for _, name := range a.services {
			links = append(links, link(shortName(name)))
		}
		rows = append(rows, []string{link(a.title), strings.Join(links, ", ")})
	}
	var links []string
	for _, file := range files {
		links = append(links, link(file.Path()))
	}
	rows = append(rows, []string{"Messages and enums", strings.Join(links, ", ")})
	p.add(table([]string{"Section", "Contents"}, rows))
}

func (p *page) service(service protoreflect.ServiceDescriptor) {
	p.introduce(service)
	p.requireComment(service)
	var rows [][]string
	for method := range each(service.Methods()) {
		p.requireComment(method)
		request := p.payload(method.Input(), method.IsStreamingClient())
		response := p.payload(method.Output(), method.IsStreamingServer())
		rows = appendRow(rows, method, request, response)
	}
	p.add(table([]string{"Method", "Request", "Response", "Description"}, rows))
}

func (p *page) requireComment(d protoreflect.Descriptor) {
	if strings.TrimSpace(comment(d)) == "" {
		p.problems = append(p.problems, fmt.Errorf("%s: %s has no comment; say what it does", d.ParentFile().Path(), d.FullName()))
	}
}

func (p *page) payload(message protoreflect.MessageDescriptor, isStream bool) string {
	if isStream {
		return "stream of " + p.typeLink(message)
	}
	return p.typeLink(message)
}

// types describes the messages and enums of a file, or those that are nested in a message.
func (p *page) types(messages protoreflect.MessageDescriptors, enums protoreflect.EnumDescriptors) {
	for message := range each(messages) {
		if !message.IsMapEntry() && !p.hidden[message] {
			p.message(message)
			p.types(message.Messages(), message.Enums())
		}
	}
	for enum := range each(enums) {
		if p.hidden[enum] {
			continue
		}
		p.introduce(enum)
		var rows [][]string
		for value := range each(enum.Values()) {
			rows = appendRow(rows, value, strconv.Itoa(int(value.Number())))
		}
		p.add(table([]string{"Value", "Number", "Description"}, rows))
	}
}

func (p *page) message(message protoreflect.MessageDescriptor) {
	p.introduce(message)
	if message.Fields().Len() == 0 {
		p.add("This message has no fields.")
		return
	}
	var rows [][]string
	for field := range each(message.Fields()) {
		rows = appendRow(rows, field, strconv.Itoa(int(field.Number())), p.fieldType(field))
	}
	p.add(table([]string{"Field", "Number", "Type", "Description"}, rows))
	for oneof := range each(message.Oneofs()) {
		if !oneof.IsSynthetic() {
			p.add(strings.TrimSpace(fmt.Sprintf("At most one field of `%s` is set. %s", oneof.Name(), inline(comment(oneof)))))
		}
	}
}

// introduce adds the heading and the comment of a service, message or enum.
func (p *page) introduce(d protoreflect.Descriptor) {
	p.heading(3, shortName(string(d.FullName())))
	if isDeprecated(d) {
		p.add(deprecatedMark)
	}
	p.add(blocks(comment(d))...)
}

func (p *page) fieldType(field protoreflect.FieldDescriptor) string {
	name := field.Kind().String()
	switch {
	case field.IsMap():
		return "map from " + p.fieldType(field.MapKey()) + " to " + p.fieldType(field.MapValue())
	case field.Message() != nil:
		name = p.typeLink(field.Message())
	case field.Enum() != nil:
		name = p.typeLink(field.Enum())
	}
	switch {
	case field.IsList():
		return "repeated " + name
	case field.HasOptionalKeyword():
		return "optional " + name
	case field.ContainingOneof() != nil:
		return fmt.Sprintf("%s, in `%s`", name, field.ContainingOneof().Name())
	}
	return name
}

// typeLink links to a message or enum. A type from elsewhere, such as google.protobuf.Timestamp, is only named.
func (p *page) typeLink(d protoreflect.Descriptor) string {
	if !slices.Contains(p.paths, d.ParentFile().Path()) {
		return "`" + string(d.FullName()) + "`"
	}
	return link(shortName(string(d.FullName())))
}

const deprecatedMark = "**Deprecated.**"

// appendRow appends the row of a method, field or enum value: its name, the cells, and its comment.
// A comment that stands alone above it is about several rows, and gets a row of its own.
func appendRow(rows [][]string, d protoreflect.Descriptor, cells ...string) [][]string {
	for _, note := range d.ParentFile().SourceLocations().ByDescriptor(d).LeadingDetachedComments {
		rows = append(rows, append(make([]string, 1+len(cells)), "*"+inline(note)+"*"))
	}
	description := inline(comment(d))
	if isDeprecated(d) {
		description = strings.TrimSpace(deprecatedMark + " " + description)
	}
	return append(rows, slices.Concat([]string{"`" + string(d.Name()) + "`"}, cells, []string{description}))
}

// comment returns the comment above a declaration, followed by the comment behind it.
func comment(d protoreflect.Descriptor) string {
	location := d.ParentFile().SourceLocations().ByDescriptor(d)
	return location.LeadingComments + "\n" + location.TrailingComments
}

// fileComment returns the comments above a file's syntax and package statements.
func fileComment(file protoreflect.FileDescriptor) string {
	const syntaxField, packageField = 12, 2 // of FileDescriptorProto
	var comments []string
	for _, field := range []int32{syntaxField, packageField} {
		location := file.SourceLocations().ByPath(protoreflect.SourcePath{field})
		comments = append(comments, location.LeadingDetachedComments...)
		comments = append(comments, location.LeadingComments)
	}
	return strings.Join(comments, "\n")
}

func isDeprecated(d protoreflect.Descriptor) bool {
	options, ok := d.Options().(interface{ GetDeprecated() bool })
	return ok && options.GetDeprecated()
}

func shortName(fullName string) string { return strings.TrimPrefix(fullName, mainPackage+".") }

func link(heading string) string { return "[" + escape(heading) + "](#" + anchor(heading) + ")" }

// each iterates over one of the lists of package protoreflect.
func each[T any](list interface {
	Len() int
	Get(int) T
}) iter.Seq[T] {
	return func(yield func(T) bool) {
		for i := range list.Len() {
			if !yield(list.Get(i)) {
				return
			}
		}
	}
}
